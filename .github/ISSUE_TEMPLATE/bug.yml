name: Bug report
description: The page, the CLI or the build does not work as expected.
body:
  - type: textarea
    id: reproduce
    attributes:
      label: Link or command
      description: Runs are deterministic, so the URL or the full command usually reproduces the problem.
    validations:
      required: true
  - type: textarea
    id: behavior
    attributes:
      label: Expected and actual behaviour
      description: Include any error message or screenshot.
    validations:
      required: true
  - type: textarea
    id: environment
    attributes:
      label: Environment
      description: The Faultscope version or commit, the browser and the operating system.
    validations:
      required: true
