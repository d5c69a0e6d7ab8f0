// Starts a bot with recorded roles, and stores shells as the bot does right before it opens their streams.
import type { RequestId } from "../../src/core/ids.ts";
import type { Store } from "../../src/core/ports/store.ts";
import type { Shell } from "../../src/core/records/shell.ts";
import { plainEvent } from "../../src/dispatch/audit-events.ts";
import { oneApproval } from "./chat.ts";

const execRule = (more: object = {}) => ({
  apiGroups: [""],
  resources: ["pods/exec"],
  verbs: ["create", "get"],
  ...more,
});

const roles = [
  { name: "console", title: "Open a recorded shell", recorded: true, maxFor: "1h" },
  { name: "cart-only", title: "The same in one pod", recorded: true, rules: [execRule({ resourceNames: ["cart-0"] })] },
  {
    name: "plain",
    title: "Open streams with kubectl",
    allowStreams: true,
    rules: [execRule({ resources: ["pods/exec", "pods/attach", "pods/portforward"] })],
  },
];

/** One approval is enough for them. `rules` go before the demo's. */
export function withRecordedRoles(text: string, rules: readonly object[] = []): string {
  return oneApproval(text)
    .replace(", rbac-escalation]", "]")
    .replace("\n  rules:\n", `$&${rules.map((rule) => `    - ${JSON.stringify(rule)}\n`).join("")}`)
    .replace("audit:\n  checkpoints", `access: ${JSON.stringify({ admins: "security", roles })}\n$&`);
}

let count = 0;

export async function storeOpenShell(
  store: Store,
  wanted: Pick<Shell, "clusterUser" | "target"> & { readonly grant: string; readonly now: number },
  { isLogged = true, ...more }: Partial<Shell> & { readonly isLogged?: boolean } = {},
): Promise<string> {
  const { clusterUser, target, now } = wanted;
  const grant = await store.grants.get(wanted.grant as RequestId);
  if (grant === null) throw new Error(`no grant ${wanted.grant}`);

  count += 1;
  const id = `sh-${String(count).padStart(7, "0")}`;
  const times = { createdAt: now, openedAt: now, leaseUntil: now + 300_000, end: null };
  const holder = grant.beneficiary;
  const shell: Shell = { id, state: "open", grant: grant.id, holder, clusterUser, target, ...times, ...more };
  const details = { shell: id, ...target, command: "sh", user: clusterUser, until: grant.endsAt };

  await store.transact(async (tx) => {
    await tx.shells.put(shell);
    if (isLogged) await tx.audit.append({ ...plainEvent("shell.opened", { actor: null, details }), request: grant.id });
  });
  return id;
}
