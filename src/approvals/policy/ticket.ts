// Checks that a reason names the tickets that the policy requires, and builds their links.
import type { Requirement } from "../../core/policy/policy.ts";
import type { Ticket } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { findPattern } from "./reason.ts";

/** Returns null if the reason names every ticket. An invalid pattern refuses every reason. */
export function checkTickets(requirement: Pick<Requirement, "tickets">, reason: string | null): Refusal | null {
  const missing = (requirement.tickets ?? []).find(({ pattern }) => findPattern(pattern, reason ?? "") === null);
  if (missing === undefined) return null;
  const hint = `Add it to the reason, for example: because ${missing.example}`;
  return refuse("reason-pattern", `This needs a ticket in its reason (${missing.pattern}).`, hint);
}

/** Returns the tickets that a reason names, in the policy's order. */
export function findTickets(requirement: Pick<Requirement, "tickets">, reason: string | null): readonly Ticket[] {
  return (requirement.tickets ?? []).flatMap(({ pattern, link }) => {
    const id = findPattern(pattern, reason ?? "");
    return id === null ? [] : [{ id, url: link === null ? null : ticketLink(link, id) }];
  });
}

/** The id goes into the path or the query, never the host. Returns null for an invalid template. */
export function ticketLink(template: string, id: string): string | null {
  if (!/^https:\/\/[^/?#{}@]+[/?]/.test(template) || !template.includes("{ticket}")) return null;
  const url = template.replaceAll("{ticket}", encodeURIComponent(id));
  return URL.canParse(url) ? url : null;
}
