// Warns a person whose groups have expired that an answer may be incomplete without them.

import type { Message } from "../../core/messages/message.ts";
import type { Person } from "../../core/person.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import type { Deps } from "../deps.ts";

const says = "Your groups have expired, so this answer is without them. To refresh them: `/ops login`";

/** Adds the warning to the answer of a verb that reads clusters. */
export function withExpiredGroupsNote<A extends Message | Refusal>(
  deps: Pick<Deps, "config">,
  answer: A,
  { person, action }: { readonly person: Person; readonly action: Pick<AnyAction, "needs"> },
): Message | Refusal {
  if (person.isLapsed !== true || !action.needs.includes("clusters") || !hasGroups(deps)) return answer;
  if (isRefusal(answer)) return { ...answer, hint: `${answer.hint} ${says}` };
  return { ...answer, parts: [...answer.parts, { kind: "text", icon: "warn", text: sentence(says) }] };
}

function hasGroups({ config }: Pick<Deps, "config">): boolean {
  return config.clusters.some(({ impersonation }) => (impersonation?.groups ?? null) !== null);
}
