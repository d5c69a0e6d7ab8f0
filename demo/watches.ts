// The demo's configuration of watches.
import { watchesUser } from "../src/kubernetes/rbac-watches.ts";

export const watchAccount = `  - { name: watches, title: Watches, user: ${watchesUser} }\n`;

export const watchRules = (who: string): string => `    - name: watch # open only by a rule that names it
      when: { verbs: watch, ${who} }
      allow: true
    - name: watch-reads # what a watch may show
      when: { actions: read, subjects: "account:watches" }
      allow: true
    - name: watch-systems
      when: { actions: read, subjects: "account:watches", system: [prometheus, alertmanager] }
      allow: true
`;

export const watchesSection = `watches: # try /ops watch shop in #shop
  account: watches
  # channels: [{ channel: "#shop" }] # then the annotation countersign.dev/watch may name #shop
`;
