// Turns the Secret reader on in the demo's configuration, and names Helm's changes in a rule.

export const withRule = (text: string, rule: string): string => text.replace("  rules:\n", `$&    - ${rule}\n`);

export const withSecretReader = (text: string, namespaces: readonly string[]): string =>
  text.replace("    default: true\n", `$&    secretReader: { namespaces: ${JSON.stringify(namespaces)} }\n`);

export const withHelmRule = (text: string): string =>
  withRule(
    text,
    '{ name: helm, when: { actions: change, verbs: ["helm *"], groups: engineers }, approvals: { count: 1, from: [payments-leads, platform] } }',
  );
