// The demo's commands in pods: a named one that takes one approval, and free ones that take two.

export const podCommandsLine =
  "    podCommands: { free: true, images: [registry.acme.example/tools/busybox:1.37] } # the sample cluster only plays them\n";

export const podCommandRules = (who: string): string =>
  `    - name: flush-cache # a command that the team has reviewed takes one approval
      when: { verbs: exec, args: { name: flush-cache }, ${who} }
      approvals: { count: 1, from: [payments-leads, platform] }
      replaces: two-people
    - name: free-commands # only a rule that spells this out lets people write a command
      when: { verbs: exec, risks: free-command, ${who} }
      approvals: { count: 2, from: [payments-leads, platform] }
      replaces: two-people
    - name: watch-recordings # without a rule that names it, not even a shell's holder may
      when: { verbs: recording, ${who} }
      allow: true
`;

export const podCommandsSection = (cluster: string): string => `podCommands:
  - name: flush-cache
    description: Removes one key from the cart's cache
    workloads: ${cluster}:shop/cart
    command: [cartctl, flush, "{key}"]
    parameters:
      key: { type: string, description: The key to remove }
`;
