// Checks that a policy's reason and ticket patterns compile and match their examples.
import type { PolicyProblem } from "../../core/config/config.ts";
import type { ReasonRule } from "../../core/policy/match.ts";
import type { TicketRule } from "../../core/policy/policy.ts";
import { compilePattern } from "../policy/reason.ts";
import { ticketLink } from "../policy/ticket.ts";

export function reasonProblems(rule: ReasonRule, path: readonly (string | number)[]): readonly PolicyProblem[] {
  if (rule.kind !== "pattern") return [];
  const compiled = compilePattern(rule.pattern);
  if (compiled.kind === "bad")
    return [
      {
        path: [...path, "pattern"],
        message: `“${rule.pattern}” is not a pattern in RE2 syntax: ${compiled.message}`,
        actual: rule.pattern,
      },
    ];
  if (compiled.isIn(""))
    return [{ path: [...path, "pattern"], message: `“${rule.pattern}” is in every reason, even an empty one` }];
  if (compiled.isIn(rule.example)) return [];
  const message = `The example “${rule.example}” does not match “${rule.pattern}”; people are shown it as one that does`;
  return [{ path: [...path, "example"], message, actual: rule.example }];
}

/** The ticket id goes into a URL. Only an https link with a place for the id is shown. */
export function ticketProblems(ticket: TicketRule, path: readonly (string | number)[]): readonly PolicyProblem[] {
  const found = reasonProblems({ kind: "pattern", ...ticket }, path);
  if (ticket.link === null || ticketLink(ticket.link, "A-1") !== null) return found;
  const message = `“${ticket.link}” is no link for tickets: write an https address with {ticket} in its path, such as https://jira.example.com/browse/{ticket}`;
  return [...found, { path: [...path, "link"], message, actual: ticket.link }];
}
