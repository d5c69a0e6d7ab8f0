// Reads the words after `incident`: a title, or a question or mistyped command, which must not page anybody.

import { incidentIdPattern } from "../../core/records/incident.ts";
import { isOneEditApart, nearest } from "../../core/text/nearest.ts";

const wordsOf = (text: string): readonly string[] => text.split(/\s+/);

const declaring =
  /^(?:please )?(?:declare|create|raise|open|start|new)(?:(?: an?)?(?: new)? incident(?: for| about)?)?(?::| [-–—])?(?: |$)/i;
/** Here the first word belongs to the title, as in “new pods crash” and “start page is blank”. */
const describing =
  /^(?:new|open|start|create) (?:account|api|build|button|connection|customer|deploy|deployment|endpoint|file|image|node|order|page|pod|port|redirect|release|relic|screen|session|sign-?up|ticket|time|up|user|version)s?(?: |$)/i;

/** In `incident declare mails bounce`, the title is “mails bounce”. */
export function withoutDeclaringWord(typed: string): string {
  if (!declaring.test(typed) || describing.test(typed)) return typed;
  return typed.replace(declaring, "").replace(/^(["'])(.*)\1$/, "$2");
}

/** What other tools take after `incident`. */
const commandWords = wordsOf(`help usage commands list ls status state info details describe get view find
  summary summarize overview history stats count postmortem close end stop cancel delete remove archive ack acknowledge
  assign escalate invite leave add set change edit title retitle lead commander owner roles tell`);

/** Words that say nothing about what is wrong. */
const fillers = wordsOf(`open opened active current currently ongoing running closed resolved mitigated unresolved
  all any recent latest last past previous new now right today yesterday this week month incident incidents
  channel updates ones mine my our me it is the a an of for from to please pls h`);

const question =
  /^(?:who|whos|whose|what|whats|when|where|which|why|how|is|are|was|were|does|did|has|should|any|anything|anyone|anybody|(?:do|can|could|would|will|have|am|may) (?:i|we|you|someone|somebody|anyone))(?:'s)?(?: |$)/;

const trouble =
  /\b(?:down|fail\w*|broke\w*|break\w*|crash\w*|error\w*|slow\w*|stuck|hang\w*|outage|degraded|time[ds]? ?outs?|timing|un(?:available|reachable|responsive|healthy)|missing|empty|blank|wrong|stale|lost|leak\w*|corrupt\w*|full|high|latency|lag\w*|expired|returns|not|cannot|\w+n't|[45](?:\d\d|xx)s?)\b/;

/** `command`: it names no trouble at all. `doubtful`: it may be a title, so the person is asked. */
export function classifyTitle(title: string, verbs: readonly string[]): "title" | "command" | "doubtful" {
  const words = wordsOf(title.toLowerCase()).map((word) => word.replace(/^[-*_"'(]+|[*_"'),.:!?]+$/g, ""));
  const [first = "", ...others] = words.filter((word) => word !== "" && word !== "please");
  const subcommands = verbs.flatMap((name) => /^incident (\w+)$/.exec(name)?.[1] ?? []);
  const known = [...subcommands, ...commandWords];
  const isArgument = (word: string): boolean => incidentIdPattern.test(word) || /^(?:@|p\d$|#?\d{1,2}$)/.test(word);
  const isEmpty = (word: string): boolean => known.includes(word) || fillers.includes(word) || isArgument(word);
  const isMistyped =
    subcommands.some((word) => Math.abs(word.length - first.length) < 2 && nearest(first, [word], 1).length > 0) ||
    (others.length > 0 && commandWords.some((word) => isOneEditApart(first, word)));
  if ((first === "" || isEmpty(first) || isMistyped) && others.every(isEmpty)) return "command";
  if (others.length === 1 && words.some((word) => incidentIdPattern.test(word))) return "command";
  const text = [first, ...others].join(" ");
  if (question.test(text) || /\?\W*$/.test(title)) return "doubtful";
  return (known.includes(first) || incidentIdPattern.test(first)) && !trouble.test(text) ? "doubtful" : "title";
}
