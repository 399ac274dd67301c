project:
  type: website
  resources: [faultscope, "*.lesson"]

# Quarto resolves a leading slash against the project's folder, so the URL must not include the base path.
include-in-header:
  text: <script src="/faultscope/fault-scope.js" data-external="1" async></script>
