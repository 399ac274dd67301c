name: Protocol or lesson error
description: A protocol, property, lesson or translation is incorrect.
body:
  - type: textarea
    id: location
    attributes:
      label: Link
      description: The URL of the run or lesson step.
    validations:
      required: true
  - type: textarea
    id: correction
    attributes:
      label: Correction
      description: State what is wrong. For a protocol, cite the paper and section, or the software and version.
    validations:
      required: true
