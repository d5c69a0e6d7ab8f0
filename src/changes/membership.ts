// Describes a membership change in another system for cards, the policy and the digest.
// Digests and JSON output call it `kind: membership`.
import type { HeldMembership } from "../core/records/access.ts";
import type { MembershipTransition } from "../core/records/membership.ts";
import { visible } from "../core/text/visible.ts";
import type { EffectView } from "./change-view.ts";

export function membershipView(change: HeldMembership & MembershipTransition): EffectView {
  const { target, role, member, before, after } = change;
  const name = `membership of ${role} on ${target} for ${member.id}`;
  const named = { kind: "membership", ...change, member: { ...member } } as const;
  const sign = before === after ? "  keep" : after ? "+ add" : "- remove";
  const line = `${sign} ${visible(member.name)} (${visible(member.id)}): member of ${visible(role)} on ${target}`;
  const becomes = before === after ? "stays" : after ? "becomes" : "is no longer";
  const says = `${member.name} ${becomes} a member of ${role} on ${target}.`;
  return {
    name,
    exactName: name,
    recorded: name,
    lock: name,
    typed: role,
    holdsSecrets: false,
    sends: `${after ? "add" : "remove"} ${name}`,
    reached: `${member.name} is ${after ? "a" : "not a"} member of ${role} on ${target}`,
    card: () => ({ kind: "lines", title: line, lines: [] }),
    diff: () => `${line}\n`,
    text: () => `${name}: ${before} → ${after}`,
    json: () => named,
    lines: () => [`is ${before} and becomes ${after}`],
    call: () => null,
    places: () => [{ cluster: target, environment: "", namespace: null, kind: "membership", name: role, labels: {} }],
    content: () => ({ ...named, member: member.id }),
    risks: () => [{ kind: "membership-change", level: "medium", says, object: "" }],
  };
}
