// Sets up temporary access: a role to grant, and people's user names in the clusters.
import { checkClusterUser } from "../../config/sections/cluster-users.ts";
import { at, mapAt } from "../../core/json/json.ts";
import { visible } from "../../core/text/visible.ts";
import type { ListedPerson } from "../../integrations/slack/setup.ts";
import { UsageError } from "../args.ts";
import { homeCluster } from "./cluster-setup.ts";
import type { Draft } from "./draft.ts";
import type { InitContext } from "./run.ts";
import { findPerson, type Workspace } from "./slack.ts";

const flag = "cluster-users";
const usersPath = ["access", "clusterUsers"];

/** `edit` is left out: it reads Secrets, and its holder would change things without approvals. */
export function addViewRole(draft: Draft, cluster: string): void {
  const { config } = draft;
  draft.addsAccess = true;
  if (at(config.json, "access") === undefined) config.set(["access", "admins"], "approvers");
  config.addNamed(["access", "roles"], { name: "view", title: "Read with kubectl", clusterRole: "view" });
  if (cluster !== homeCluster(draft))
    draft.manualSteps.push(
      `If ${cluster} has no reaper, its grants end only while the bot runs. To print one: countersign rbac --cluster ${cluster} --reaper IMAGE`,
    );
}

/** Suggests no name: people edit their own profiles, and could so get a grant for somebody else's user. */
export async function askClusterUsers({ questions, draft }: InitContext, workspace: Workspace): Promise<void> {
  const { config } = draft;
  const hasSignIn = at(config.json, "identity") !== undefined;
  if (!draft.addsAccess || (hasSignIn && !questions.has(flag))) return;
  const hasUsers = Object.keys(mapAt(config.json, ...usersPath)).length > 0;
  const people = await workspace.people();
  const answer = await questions.text({
    flag,
    message: `Who${hasUsers ? " else" : ""} may get access, as which user of the cluster? Only grants need this: none skips it. PERSON=USER with commas, USER as in kubectl auth whoami`,
    ...((hasUsers || questions.isInteractive) && { initial: "none" }),
    check: (text) => checkUsers(text, people),
  });
  const users = parseUsers(answer, people);
  for (const [{ id, name, handle }, user] of users) {
    config.set([...usersPath, id], user);
    config.comment([...usersPath, id], visible(name));
    questions.say(`${visible(`${name} (@${handle}, ${id})`)} is the cluster user ${user}.`);
  }
  if (users.size === 0 && !hasUsers && !hasSignIn)
    questions.warn("Nobody can get access yet. To name people's users: countersign init --add access");
}

function checkUsers(text: string, people: readonly ListedPerson[]): string | null {
  try {
    parseUsers(text, people);
    return null;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return error.message.replace(`--${flag}: `, "");
  }
}

function parseUsers(text: string, people: readonly ListedPerson[]): ReadonlyMap<ListedPerson, string> {
  const users = new Map<ListedPerson, string>();
  for (const pair of text === "none" ? [] : text.split(",")) {
    const [, name = "", user = ""] = /^([^=]*)=(.*)$/s.exec(pair)?.map((part) => part.trim()) ?? [];
    const problem = name === "" ? "Write PERSON=USER, such as ana=ana@example.com, or none." : checkClusterUser(user);
    if (problem !== null) throw new UsageError(problem);
    const person = findPerson(name, people, flag, "full member");
    if (users.has(person)) throw new UsageError(`${visible(person.name)} is named twice. A person has one user.`);
    users.set(person, user);
  }
  return users;
}
