// Defines and checks the `groups` section: named groups of people and where their members come from.

import * as s from "../../core/config/settings.ts";
import { asGroupName } from "../../core/ids.ts";
import { type Json, textAt } from "../../core/json/json.ts";
import { findGroupCycles } from "../../core/policy/groups.ts";
import type { GroupConfig } from "../../core/policy/policy.ts";
import { listKeys, namesAt, uniqueNames } from "../checks.ts";
import { group, groups as groupNames, memberSchema, name } from "../kinds.ts";
import { checkKnownName } from "../suggestion.ts";

const sources = ["members", "slackUserGroup", "idpGroups", "groups"] as const;

const groupEntry = s.object(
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
  { check: checkHasMembers },
);

type Group = s.ValueOf<typeof groupEntry>;

export const groups = s.list(
  "Groups of people, from this file, from Slack or from the identity provider.",
  groupEntry,
  {
    default: [],
    check: (written) => [...uniqueNames("group")(written), ...formerNameProblems(written), ...nestingProblems(written)],
  },
);

/** Each former name becomes a separate group that contains the renamed group. */
export function groupConfigs(read: readonly Group[]): readonly GroupConfig[] {
  const formerGroups = read.flatMap(({ name: groupName, was, onCall }) =>
    was.map((formerName) => ({
      name: formerName,
      members: [],
      slackUserGroup: null,
      groups: [groupName],
      isFormer: true as const,
      ...(onCall === undefined ? {} : { onCall }),
    })),
  );
  return [...read.map(({ was: _, ...rest }) => ({ slackUserGroup: null, ...rest })), ...formerGroups];
}

function checkHasMembers(written: Json): readonly s.Problem[] {
  if (listKeys(written, sources).some((key) => key === "slackUserGroup" || namesAt(written, key).length > 0)) return [];
  const message = `Group “${textAt(written, "name")}” is empty. Write at least one of ${sources.join(", ")}.`;
  return [{ path: [], message }];
}

/** Checks that no former name is taken, because two groups with the same name would merge their members. */
function formerNameProblems(written: Json): readonly s.Problem[] {
  const all = written as readonly Json[];
  const taken = new Set(all.map((entry) => textAt(entry, "name")));
  return all.flatMap((entry, index) =>
    namesAt(entry, "was").flatMap((formerName) => {
      const isTaken = taken.has(formerName);
      taken.add(formerName);
      const message = `“${formerName}” is the name of another group, so it cannot be an earlier name of “${textAt(entry, "name")}”.`;
      return isTaken ? [{ path: [index, "was"], message, actual: formerName }] : [];
    }),
  );
}

function nestingProblems(written: Json): readonly s.Problem[] {
  const all = written as readonly Json[];
  const knownNames = all.map((entry) => textAt(entry, "name"));
  const unknownProblems = all.flatMap((entry, index) =>
    namesAt(entry, "groups").flatMap((inner) => checkKnownName([index, "groups"], "group", inner, knownNames)),
  );
  const nested = all.map((entry) => ({
    name: asGroupName(textAt(entry, "name")),
    groups: namesAt(entry, "groups").map(asGroupName),
  }));
  const cycles = findGroupCycles(nested).map((cycle) => {
    const actual = cycle.join(" → ");
    return {
      path: [knownNames.indexOf(String(cycle[0])), "groups"],
      message: `These groups contain each other: ${actual}.`,
      actual,
    };
  });
  return [...unknownProblems, ...cycles];
}
