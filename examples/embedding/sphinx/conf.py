project = "Handbook"
extensions = ["myst_parser", "faultscope_embed.sphinx"]
html_theme = "furo"
exclude_patterns = ["_build", ".venv"]
