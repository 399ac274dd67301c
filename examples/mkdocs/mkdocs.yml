site_name: Handbook
site_url: !ENV [SITE_URL, "https://example.org/handbook/"]
theme:
  name: material
  font: false
  features: [navigation.instant]
markdown_extensions: [pymdownx.superfences]
plugins: [search, faultscope]
