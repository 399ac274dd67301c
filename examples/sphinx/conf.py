project = "Handbook"
extensions = ["myst_parser", "faultscope.sphinx"]
html_theme = "furo"
exclude_patterns = ["_build", ".venv"]
