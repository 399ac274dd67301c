name: Feature request
description: Suggest a lab, a lesson or a feature.
body:
  - type: textarea
    id: goal
    attributes:
      label: Goal
      description: What do you want to teach, learn or test?
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposal
      description: Describe the change and any alternatives you considered.
    validations:
      required: true
