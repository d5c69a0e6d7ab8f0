// Configures the demo's caller of the approval service, and builds the `curl` command that posts a card.

/** No secret: the demo listens on the loopback only. */
export const demoCaller = { tokenEnv: "PIPELINE_TOKEN", token: "demo-pipeline-token" } as const;

export const callerRule = (who: string): string => `    - name: approval-service # two-people holds there too
      when: { actions: change, system: approval-service, ${who} }
      approvals: { count: 1, from: [payments-leads, platform] }
`;

export const callerSection = (
  cluster: string,
): string => `approval-service: # the demo sets the token: ${demoCaller.token}
  issuer: https://countersign.acme.example
  callers:
    - { name: pipeline, tokenEnv: ${demoCaller.tokenEnv}, clusters: ${cluster} }
`;

export const callerCommand = (port: number): string =>
  `curl http://127.0.0.1:${port}/approvals -H 'Authorization: Bearer ${demoCaller.token}' -d '{"action":"migrate","title":"Migrate orders-db","who":"U0ANA0001","risk":"high","parameters":{"to":42}}'`;
