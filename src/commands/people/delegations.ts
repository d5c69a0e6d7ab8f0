// `delegations`: who stands in for whom now, one's own first.
import { defineRead } from "../../core/verbs/action.ts";
import type { Delegation } from "../../core/records/delegation.ts";
import { bold, code, message, type Piece, time } from "../../core/messages/message.ts";

export const delegations = defineRead({
  name: "delegations",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "List who can approve for whom",
  examples: ["delegations"],
  params: {},
  needs: ["delegations"],
  observe: ({ delegations: port }) => port.inForce(),
  answer: (inForce, _args, asking) => {
    const says = inForce.length === 1 ? "1 delegation" : `${inForce.length} delegations`;
    if (inForce.length === 0)
      return message("There are no delegations.", [
        {
          kind: "text",
          icon: "info",
          text: [
            "There are no delegations. To let somebody approve in your place: ",
            code("/ops delegate @PERSON for 2d because REASON"),
          ],
        },
      ]);
    const me = asking.person.account.userId;
    const isMine = ({ from, to }: Delegation): boolean => from.userId === me || to.userId === me;
    const sorted = [...inForce.filter(isMine), ...inForce.filter((one) => !isMine(one))];
    return message(says, [
      { kind: "list", rows: sorted.map((one) => [delegationPart(one)]), toSee: "Your own stand first." },
    ]);
  },
});

/** Names in plain words: nobody is notified by being listed. */
export function delegationPart({ id, from, to, groups, until, reason }: Delegation): Piece {
  return {
    kind: "text",
    icon: "info",
    text: [
      bold(to.name),
      ` can approve for ${from.name} in ${groups.join(", ")} until `,
      time(until),
      `: “${reason}” (`,
      code(id),
      ")",
    ],
  };
}
