# A migration that runs only after people have approved it in Slack. See docs/integrations/approval-service.md.
name: migrate
on:
  workflow_dispatch:
    inputs:
      to:
        description: The schema version
        required: true
permissions:
  contents: read
jobs:
  migrate:
    runs-on: [self-hosted] # it must reach the bot, and have `countersign` installed
    environment: production # holds the token; allow only protected branches
    timeout-minutes: 45
    env:
      TO: ${{ inputs.to }}
    steps:
      - uses: actions/checkout@v4
      - name: Describe it
        run: |
          node -p 'JSON.stringify({ commit: process.env.GITHUB_SHA, to: process.env.TO })' > parameters.json
      - name: Wait for approval
        env:
          COUNTERSIGN_URL: ${{ vars.COUNTERSIGN_URL }}
          COUNTERSIGN_CALLER_TOKEN: ${{ secrets.COUNTERSIGN_CALLER_TOKEN }}
        run: exec .github/approve.sh migrate "Migrate orders-db" high parameters.json
      - name: Migrate
        run: |
          countersign approval verify statement.jwt --keys .github/countersign-jwks.json \
            --caller pipeline --action migrate --parameters parameters.json
          ./migrate.sh "$TO"
