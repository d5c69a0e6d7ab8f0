// Provides enough users for concurrent requests. Slack shows a user one form at a time, so each has its own team.
import type { TestContext } from "node:test";
import { defaultUsers, person } from "../../../demo/slack/seed.ts";
import { startTestEnv, type TestEnv, type TestEnvOptions } from "../../support/test-env.ts";

export const teamCount = 6;

export interface Team {
  readonly asker: string;
  readonly lead: string;
  readonly second: string;
  readonly admin: string;
}

export const peopleOf = (lane: number): Team => ({
  asker: `U0ASK000${lane}`,
  lead: `U0LEAD00${lane}`,
  second: `U0SECND0${lane}`,
  admin: `U0ADMIN0${lane}`,
});

export const allTeams = Array.from({ length: teamCount }, (_, lane) => peopleOf(lane));
const crowd = allTeams.flatMap((of) => Object.values<string>({ ...of }));

/** By the groups of the demo's rules. */
export const teamGroups = {
  "payments-leads": allTeams.flatMap(({ lead, second }) => [lead, second]),
  platform: allTeams.map(({ admin }) => admin),
};

const withCrowd = (text: string): string =>
  `${text.replace("members: [", `members: [${crowd.join(", ")}, `)}limits:\n  votesPerMinute: 1000\n  commandsPerMinute: 1000\n`;

export async function startTestEnvWithTeams(
  t: TestContext,
  options: Pick<TestEnvOptions, "databaseUrl">,
): Promise<TestEnv> {
  const users = [
    ...defaultUsers,
    ...crowd.map((id) => person({ id, name: id.toLowerCase(), realName: id, title: "" })),
  ];
  const testEnv = await startTestEnv(t, { slack: { users }, config: withCrowd, ...options });
  for (const name of ["#payments", "#platform-approvals"]) {
    const members = testEnv.slack.channel(name)?.members ?? [];
    testEnv.slack.setChannel(name, { members: [...members, ...crowd] });
  }
  testEnv.slack.setUsergroup("S0PAYLEAD", { users: teamGroups["payments-leads"] });
  testEnv.slack.setUsergroup("S0PLATFRM", { users: teamGroups.platform });
  return testEnv;
}

/** Who lives a request in this lane: asks, and approves. */
export function participantsOf(lane: number): { readonly asker: string; readonly voters: readonly string[] } {
  const { asker, lead, admin } = peopleOf(lane);
  return { asker, voters: [lead, admin] };
}
