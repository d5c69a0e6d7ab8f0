// Maps the destinations of an Argo CD hub to the configured clusters, and asks where the clusters' answers leave a doubt.
import { listAt, mapAt, textAt } from "../../core/json/json.ts";
import { normalizeServer } from "../../core/kube/argo-destination.ts";
import { counted } from "../../core/text/plural.ts";
import { visible } from "../../core/text/visible.ts";
import { UsageError } from "../args.ts";
import { destinationName, type Match } from "../destinations/match.ts";
import { formatShortList } from "../doctor/access-reviews.ts";
import { readDestinations } from "./read-destinations.ts";
import type { InitContext } from "./run.ts";

const flag = "destinations";

/** A destination that is mapped already stays as it is. */
export async function mapDestinations(run: InitContext): Promise<void> {
  const { questions, draft } = run;
  const clusters = listAt(draft.config.json, "clusters").map((cluster) => textAt(cluster, "name"));
  const matches = await readDestinations(run);
  const label = (match: Match) => formatLabel(match, matches);
  const given = parseAnswers(questions.take(flag), { matches, label, clusters });
  const open = matches.filter(({ mapped }) => mapped === null);
  // A hub may deploy to many clusters that the bot does not work on.
  const unknown = open.filter((match) => match.fitting.length === 0 && !given.has(match));
  const question = `No configured cluster was found for ${counted(unknown.length, "destination")} of Argo CD: ${formatShortList(unknown.map(label))}.`;
  const asksAll =
    unknown.length > 0 && (await questions.confirm(visible(`${question} Is one of them configured?`), false));
  if (unknown.length > 0 && !questions.isInteractive) questions.warn(`${question} ${flagHint("DESTINATION")}`);
  for (const match of open.filter((one) => asksAll || !unknown.includes(one))) {
    const cluster = given.has(match)
      ? given.get(match)
      : (match.found ?? (await ask(run, match, label(match), clusters)));
    if (typeof cluster === "string") addEntry(run, match, cluster);
  }
}

const flagHint = (label: string): string => `To map it: countersign init --add destinations --${flag} ${label}=CLUSTER`;

/** Names the hub and its namespace only where several Argo CDs have the destination. */
function formatLabel({ entry }: Match, all: readonly Match[]): string {
  const name = destinationName(entry);
  const isShared = all.some((other) => other.entry !== entry && destinationName(other.entry) === name);
  return isShared ? [entry.hub, entry.namespace ?? [], name].flat().join("/") : name;
}

interface Choices {
  readonly matches: readonly Match[];
  readonly label: (match: Match) => string;
  readonly clusters: readonly string[];
}

/** An answer is `DESTINATION=CLUSTER`. Nothing after the sign leaves the destination unmapped, since a cluster may be called none. */
function parseAnswers(text: string | null, { matches, label, clusters }: Choices): ReadonlyMap<Match, string | null> {
  const answers = new Map<Match, string | null>();
  for (const answer of text?.split(",") ?? []) {
    const [, typed = "", cluster = ""] = /^\s*(.*?)\s*=\s*([^=]*?)\s*$/.exec(answer) ?? [];
    const match = matches.find((one) => [typed, normalizeServer(typed)].includes(label(one)));
    const problem = (message: string) => new UsageError(visible(`--${flag} “${answer}”: ${message}`));
    if (match === undefined)
      throw problem(`Write DESTINATION=CLUSTER. The destinations are: ${matches.map(label).join(", ") || "none"}.`);
    if (cluster !== "" && !clusters.includes(cluster)) throw problem(`The clusters are: ${clusters.join(", ")}.`);
    if ((match.mapped ?? cluster) !== cluster)
      throw problem(`It is mapped to ${match.mapped}. Remove it from that cluster's argoCd first.`);
    if (answers.has(match)) throw problem("The destination is given twice.");
    answers.set(match, cluster || null);
  }
  return answers;
}

async function ask({ questions }: InitContext, match: Match, label: string, clusters: readonly string[]) {
  const { entry, apps, fitting } = match;
  const subject = `Argo CD in ${entry.hub} deploys ${counted(apps.length, "app")} to ${label}`;
  if (!questions.isInteractive) {
    questions.warn(`${subject}, which may be ${fitting.join(" or ")}. It stays unmapped. ${flagHint(label)}`);
    return null;
  }
  const choices = clusters
    .toSorted((a, b) => Number(fitting.includes(b)) - Number(fitting.includes(a)))
    .map((name) => ({ value: name, label: name, ...(fitting.includes(name) && { hint: "may fit" }) }));
  const none = { value: "-", label: "None of these", hint: "argocd cluster list shows each address" };
  const message = visible(`${subject}. Which cluster is that?`);
  const answer = await questions.select({ flag, message }, [...choices, none], none.value);
  return answer === none.value ? null : answer;
}

function addEntry({ questions, draft: { config } }: InitContext, { entry, evidence }: Match, cluster: string): void {
  const path = config.find(["clusters"], cluster) ?? [];
  config.add([...path, "argoCd"], mapAt({ ...entry }));
  config.unfold(path);
  const subject = `The destination ${destinationName(entry)} of Argo CD in ${entry.hub}`;
  if (evidence.get(cluster) !== "contradicts") questions.say(`${subject} is the cluster ${cluster}.`);
  else questions.warn(`${subject} is mapped to ${cluster}, but none of its workloads there names its app.`);
}
