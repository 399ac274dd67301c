site_name: Handbook
site_url: !ENV [SITE_URL, "https://example.org/handbook/"]
theme:
  name: material
  font: false
  palette:
    - { media: "(prefers-color-scheme)", toggle: { icon: material/brightness-auto, name: Light theme } }
    - { media: "(prefers-color-scheme: light)", scheme: default, toggle: { icon: material/weather-night, name: Dark theme } }
    - { media: "(prefers-color-scheme: dark)", scheme: slate, toggle: { icon: material/weather-sunny, name: System theme } }
  features: [navigation.instant]
markdown_extensions: [pymdownx.superfences]
plugins: [search, faultscope]
