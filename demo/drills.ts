// The demo's policy rule that allows incident drills.

export function drillRule(who: string): string {
  return `    - name: drills # only a rule that names the verb allows a drill; its fault still takes the approvals of scale
      when: { verbs: drill start, namespaces: shop, ${who} }
      allow: true
`;
}
