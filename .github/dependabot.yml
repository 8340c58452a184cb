version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # Later versions do not run on JDK 17.
      - dependency-name: com.google.errorprone:*
        versions: [">= 2.43"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
