// Defines and checks the `groups` section: named groups of people and where their members come from.

import * as s from "../../core/config/settings.ts";
import { asGroupName } from "../../core/ids.ts";
import { type Json, textAt } from "../../core/json/json.ts";
import { findGroupCycles } from "../../core/policy/groups.ts";
import type { GroupConfig } from "../../core/policy/policy.ts";
import { listKeys, namesAt, uniqueNames } from "../checks.ts";
import { group, groups as groupNames, memberSchema, name } from "../kinds.ts";
import { unlessKnown } from "../suggestion.ts";

const sources = ["members", "slackUserGroup", "idpGroups", "groups"] as const;

const one = s.object(
  "A group of people.",
  ["name"],
  {
    name: group("What rules call it."),
    members: s.list(
      "Slack member ids, such as `U024BE7LH`; never names or e-mail addresses.",
      s.kind<string>(memberSchema)("A member id."),
      { default: [] },
    ),
    slackUserGroup: s.text(
      "A Slack user group. It allows nothing where `when.assurance` requires sign-in, and approves nothing where `approvals.assurance` or `stepUp` does.",
    ),
    idpGroups: s.names("Groups of the identity provider. Their members belong to the group while they are signed in."),
    groups: groupNames("Other groups of this file. All their members belong to this group."),
    onCall: name("The on-call schedule: of this group, who is on call is asked first."),
    was: groupNames("Earlier names of the group. Waiting requests and rules that use them stay valid.", {
      default: [],
    }),
  },
  { check: hasMembers },
);

type Group = s.ValueOf<typeof one>;

export const groups = s.list("Groups of people, from this file, from Slack or from the identity provider.", one, {
  default: [],
  check: (written) => [...uniqueNames("group")(written), ...formerNames(written), ...nestingProblems(written)],
});

/** Each former name becomes a separate group that contains the renamed group. */
export function groupConfigs(read: readonly Group[]): readonly GroupConfig[] {
  const earlier = read.flatMap(({ name: called, was, onCall }) =>
    was.map((before) => ({
      name: before,
      members: [],
      slackUserGroup: null,
      groups: [called],
      isFormer: true as const,
      ...(onCall === undefined ? {} : { onCall }),
    })),
  );
  return [...read.map(({ was: _, ...rest }) => ({ slackUserGroup: null, ...rest })), ...earlier];
}

function hasMembers(written: Json): readonly s.Problem[] {
  if (listKeys(written, sources).some((key) => key === "slackUserGroup" || namesAt(written, key).length > 0)) return [];
  const message = `Group “${textAt(written, "name")}” is empty. Write at least one of ${sources.join(", ")}.`;
  return [{ path: [], message }];
}

/** Two groups with the same name would merge their members. */
function formerNames(written: Json): readonly s.Problem[] {
  const all = written as readonly Json[];
  const taken = new Set(all.map((each) => textAt(each, "name")));
  return all.flatMap((each, index) =>
    namesAt(each, "was").flatMap((before) => {
      const isTaken = taken.has(before);
      taken.add(before);
      const message = `“${before}” is the name of another group, so it cannot be an earlier name of “${textAt(each, "name")}”.`;
      return isTaken ? [{ path: [index, "was"], message, actual: before }] : [];
    }),
  );
}

function nestingProblems(written: Json): readonly s.Problem[] {
  const all = written as readonly Json[];
  const known = all.map((each) => textAt(each, "name"));
  const unknowns = all.flatMap((each, index) =>
    namesAt(each, "groups").flatMap((inner) => unlessKnown([index, "groups"], "group", inner, known)),
  );
  const nested = all.map((each) => ({
    name: asGroupName(textAt(each, "name")),
    groups: namesAt(each, "groups").map(asGroupName),
  }));
  const circles = findGroupCycles(nested).map((way) => {
    const actual = way.join(" → ");
    return {
      path: [known.indexOf(String(way[0])), "groups"],
      message: `These groups contain each other: ${actual}.`,
      actual,
    };
  });
  return [...unknowns, ...circles];
}
