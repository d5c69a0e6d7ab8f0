// Derives the parts of a policy question: its requester from a person, and its `diff`.

import type { Person } from "../person.ts";
import type { PolicyRequester, Question } from "./policy.ts";

/** Turns a question into a `diff` read. Anybody who may `diff` its places may see its plan. */
export function asDiff(question: Question): Question {
  return { ...question, verb: "diff", typed: "diff", verbKind: "read", args: {}, risks: [], implied: [] };
}

export function toPolicyRequester(person: Person): PolicyRequester {
  const { account, groups, unknownGroups, weakGroups, assurance, subject, onCall, unknownSchedules } = person;
  return {
    userId: account.userId,
    groups,
    ...(unknownGroups === undefined ? {} : { unknownGroups }),
    ...(weakGroups === undefined ? {} : { weakGroups }),
    ...(person.unconfirmedGroups === undefined ? {} : { unconfirmedGroups: person.unconfirmedGroups }),
    assurance,
    subject: subject === null ? null : `${subject.issuer}#${subject.subject}`,
    ...(onCall === undefined ? {} : { onCall }),
    ...(unknownSchedules === undefined ? {} : { unknownSchedules }),
    ...(person.agent === undefined ? {} : { agent: person.agent.client }),
  };
}
