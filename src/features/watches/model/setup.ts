// Formats the policy rule that lets an account read. Refusals and `doctor` tell an admin to add it.

export function formatReadRule(account: string, system?: string): string {
  const when = `actions: read, subjects: "account:${account}", ${system === undefined ? "" : `system: ${system}, `}assurance: none`;
  return `{ name: watch-${system ?? "reads"}, when: { ${when} }, allow: true }`;
}
