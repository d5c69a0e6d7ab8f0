// Gives a verb's parameters the values of a phrase, by what each parameter's usage says that it takes.

import { isRefusal } from "../../../core/refusal.ts";
import type { Param } from "../../../core/verbs/params.ts";
import type { Named } from "./choose-name.ts";
import { type Intent, isListable } from "./samples.ts";
import { isAlertName, type Word } from "./sentence.ts";
import type { ValueKind } from "./values.ts";
import { fillers } from "./vocabulary.ts";

interface PhraseInput {
  /** The words that may give values, in their order. */
  readonly words: readonly Word[];
  readonly named: Named;
  /** The images that the target runs now. */
  readonly images: readonly string[];
}

/** The text for a parameter, and the words that it explains. */
type Taken = readonly [text: string, ...words: Word[]];
type Reader = (phraseInput: PhraseInput) => Taken | undefined;

const wordsOfKind = ({ words }: PhraseInput, ...kinds: ValueKind[]): readonly Word[] =>
  words.filter(({ value }) => value !== null && kinds.includes(value.kind));
const taken = (word: Word | undefined): Taken | undefined => word && [word.value?.text ?? word.text, word];
const first =
  (...kinds: ValueKind[]): Reader =>
  (said) =>
    taken(wordsOfKind(said, ...kinds)[0]);
const has = ({ words }: PhraseInput, pattern: RegExp): boolean => words.some(({ text }) => pattern.test(text));
const before = ({ words }: PhraseInput, word: Word): string => words[words.indexOf(word) - 1]?.text ?? "";
const after = ({ words }: PhraseInput, word: Word): string => words[words.indexOf(word) + 1]?.text ?? "";

/** “by 2” and “2 more” depend on a number that may change before the command runs, so the form asks for the total. */
const readTotal: Reader = (said) => {
  const numbers = wordsOfKind(said, "NUMBER", "STEP");
  // The number after “from” is the present one.
  const [wanted, ...others] = numbers.filter((word) => before(said, word) !== "from");
  if (numbers.length === 0) return undefined;
  const isAfterTo = wanted !== undefined && /^(?:to|too|at)$/.test(before(said, wanted));
  const isTotal = wanted?.value?.kind === "NUMBER" && others.length === 0 && (isAfterTo || !has(said, relative));
  return [isTotal ? wanted.value.text : "", ...numbers];
};

const relative =
  /^(?:by|up|down|in|out|more|extra|another|additional|add|less|fewer|remove|double|times|plus|minus|from)$/;

/** Tests the nearest preposition before the word. In “revert revision 42” and “from v2”, it is what to leave. */
const isAfter = ({ words }: PhraseInput, word: Word, prepositions: RegExp): boolean =>
  prepositions.test(
    words.slice(0, words.indexOf(word)).findLast(({ text }) => /^(?:to|from|by|of|off)$/.test(text))?.text ?? "",
  );

const readRevision: Reader = (said) => {
  const all = wordsOfKind(said, "NUMBER", "ID");
  const wanted = taken(all.findLast((word) => isAfter(said, word, /^to$/) && !/^\w+s$/.test(after(said, word))));
  return wanted && [...wanted, ...all.filter((word) => before(said, word) === "from")];
};

const readVersion: Reader = (said) =>
  taken(wordsOfKind(said, "VERSION").findLast((word) => !isAfter(said, word, /^(?:from|off)$/)));

/** “in 10 minutes” and “10 minutes ago” are moments. */
const readSpan: Reader = (said) =>
  taken(
    wordsOfKind(said, "DURATION").find(
      (word) => !/^(?:in|after|every)$/.test(before(said, word)) && after(said, word) !== "ago",
    ),
  );

const readPairs: Reader = (said) => {
  const words = wordsOfKind(said, "PAIR");
  return words.length === 0 ? undefined : [words.map(({ value }) => value?.text).join(" "), ...words];
};

/** “the istio container”, “container istio”. */
const readContainer: Reader = (said) => {
  const isName = ({ text, stem }: Word): boolean =>
    text !== "" && !fillers.has(stem) && !/^(?:logs?|previous|crashed|init|main|sidecar)$/.test(text);
  const beside = [after, before].flatMap((side) => said.words.filter((word) => side(said, word) === "container"));
  return taken(beside.find(isName));
};

const deeds = /^(?:restart|scale|rollback|drain|cordon|delete|pause|resume|promote|abort|sync|silence)/;

/** `audit` takes the person, the target and the verb in one filter. */
function withDoer(filter: string | undefined, phraseInput: PhraseInput): Taken | undefined {
  const [who, word] = first("PERSON")(phraseInput) ?? [];
  const action = phraseInput.words.flatMap(({ text }) => deeds.exec(text)?.[0] ?? []).slice(0, 1);
  const isRollback = action.length === 0 && has(phraseInput, /^roll/) && has(phraseInput, /^back$/);
  return word && [[who, filter ?? [], action, isRollback ? "rollback" : []].flat().join(" "), word];
}

const readBranch: Reader = ({ words }) => taken(words.find(({ text }) => /^(?:main|master)$/.test(text)));

const readPerson: Reader = (said) => first("PERSON")(said) ?? (has(said, /^(?:i|me|my|mine)$/) ? ["me"] : undefined);

const size =
  (...about: RegExp[]): Reader =>
  (said) =>
    about.every((pattern) => has(said, pattern)) ? first("SIZE")(said) : undefined;

const readScope: Reader = (said) => {
  const { named } = said;
  const [cluster, namespace] = ["cluster", "namespace"].map((kind) =>
    named.mentions.flatMap(({ names }) => names).find((name) => name.kind === kind),
  );
  const wide = cluster?.name ?? named.mentions.find(({ names }) => names.length === 0)?.literal ?? namespace?.cluster;
  const place = [wide ?? (has(said, /^(?:all|every(?:thing|where))$/) ? "everything" : undefined), namespace?.name];
  return place[0] === undefined ? undefined : [place.filter((part) => part !== undefined).join("/")];
};

/** The environment of the cluster that is named after “to”. */
const readDestination: Reader = (said) => {
  const named = said.named.mentions.find(
    ({ words: [word] }) => said.words.findLast(({ to }) => word !== undefined && to <= word.from)?.text === "to",
  );
  const environment = named?.names.find(({ kind }) => kind === "cluster")?.environment;
  return environment === undefined ? undefined : [environment];
};

/** By `KEY USAGE`, or else by `USAGE`. */
const readers: Readonly<Record<string, Reader>> = {
  N: () => undefined,
  "replicas N": readTotal,
  "item N": first("NUMBER"),
  "tail N": (said) => (has(said, /^(?:lines?|last|tail)$/) ? first("NUMBER")(said) : undefined),
  "executors N": (said) => taken(wordsOfKind(said, "NUMBER").find((word) => after(said, word) === "executors")),
  "executor ID": (said) => taken(wordsOfKind(said, "NUMBER").find((word) => before(said, word) === "executor")),
  "executorMemory MEMORY": (said) => (has(said, /^(?:driver|overhead)$/) ? undefined : size()(said)),
  "executorOverhead MEMORY": (said) => (has(said, /^driver$/) ? undefined : size(/^overhead$/)(said)),
  "driverMemory MEMORY": (said) => (has(said, /^overhead$/) ? undefined : size(/^driver$/)(said)),
  "driverOverhead MEMORY": size(/^driver$/, /^overhead$/),
  REVISION: readRevision,
  FROM: (said) => (wordsOfKind(said, "NUMBER").length > 1 ? first("NUMBER")(said) : undefined),
  TO: (said) => (has(said, /^(?:last|previous)$/) ? undefined : first("NUMBER")(said)),
  "since DURATION": (said) =>
    taken(
      wordsOfKind(said, "DURATION", "SINCE").find(
        (word) => !/^(?:before|until|till|than|not|except)$/.test(before(said, word)),
      ),
    ),
  CONTAINER: readContainer,
  "over DURATION": first("DURATION"),
  "for DURATION": readSpan,
  "to DURATION": readSpan,
  "to ENVIRONMENT": readDestination,
  "until TIME": (said) => taken(wordsOfKind(said, "TIME").find((word) => /^(?:until|till?)$/.test(before(said, word)))),
  REQUEST: first("REQUEST"),
  GRANT: first("REQUEST"),
  SCHEDULE: first("REQUEST"),
  RUN: first("REQUEST", "NUMBER"),
  DATE: ({ words }) => taken(words.find(({ text }) => /^(?:tomorrow|[a-z]{3,6}day)$/.test(text))),
  DELEGATION: first("ID"),
  ITEM: first("ID"),
  "name NAME": first("ID"),
  ID: first("FOLLOWUP", "ID"),
  "incident ID": first("INCIDENT"),
  "into ID": (said) => taken(wordsOfKind(said, "INCIDENT").at(-1)),
  "P0..P3": first("SEVERITY"),
  PERSON: readPerson,
  "@PERSON": first("PERSON"),
  ROLE: (said) => taken(said.words.find(({ text }) => /^[a-z]+(?:-[a-z]+)+$/.test(text) && text !== "read-only")),
  FILE: first("FILE"),
  BRANCH: readBranch,
  REF: readBranch,
  "which TEXT": alertName,
  WHICH: first("INCIDENT"),
  VERSION: readVersion,
  BACKEND: first("VERSION"),
  "KEY=VALUE": readPairs,
  "KEY=VALUE…": readPairs,
  "LABEL=VALUE": readPairs,
  MATCHERS: (said) => {
    const [name, ...words] = alertName(said) ?? [];
    return readPairs(said) ?? (name === undefined ? undefined : [`alertname=${name}`, ...words]);
  },
  "CONTAINER=IMAGE": (said) => {
    const [image, ...words] = first("IMAGE")(said) ?? readRetag(said) ?? [];
    return readPairs(said) ?? (image === undefined ? undefined : [image && `*=${image}`, ...words]);
  },
  "KIND[/NAME]": (said) => taken(said.words.findLast(isListable)),
  "[GROUPS] for DURATION because REASON": (said) => {
    const [length, word] = readSpan(said) ?? [];
    return word && [`for ${length}`, word];
  },
  SCOPE: readScope,
  PLACE: readScope,
};

/** With several images, a version alone does not say which one is meant. */
function readRetag(phraseInput: PhraseInput): Taken | undefined {
  const [tag, word] = readVersion(phraseInput) ?? [];
  const [image, ...others] = new Set(phraseInput.images.map((one) => one.replace(/(?::[^/:@]+)?(?:@.*)?$/, "")));
  return word && [image === undefined || others.length > 0 ? "" : `${image}:${tag}`, word];
}

function alertName({ words }: PhraseInput): Taken | undefined {
  const word = words.find(isAlertName);
  return word && [word.typed, word];
}

export interface Arguments {
  readonly typed: Readonly<Record<string, string>>;
  readonly words: readonly Word[];
}

export function readArguments({ parsed }: Intent, phraseInput: PhraseInput): Arguments {
  const { params } = parsed.action;
  const typed: Record<string, string> = { ...parsed.typed, ...phraseInput.named.typed };
  const used: Word[] = [];
  for (const [key, param] of Object.entries(params)) {
    const isFilter = param.usage === "FILTER" && parsed.typed[key] === undefined;
    if (typed[key] !== undefined && !isFilter) continue;
    const reader: Reader | undefined = isFilter
      ? (rest) => withDoer(typed[key], rest)
      : (readers[`${key} ${param.usage}`] ?? readers[param.usage]);
    const [text, ...words] =
      reader?.({ ...phraseInput, words: phraseInput.words.filter((word) => !used.includes(word)) }) ?? [];
    if (text === undefined || (text !== "" && !isValid(param, text))) continue;
    if (text !== "") typed[key] = text;
    used.push(...words);
  }
  // A freeze reads its length from the words after its scope.
  const [length, word] = params.scope?.usage === "SCOPE" ? (readSpan(phraseInput) ?? []) : [];
  if (word === undefined) return { typed, words: used };
  return {
    typed: typed.scope === undefined ? typed : { ...typed, scope: `${typed.scope} for ${length}` },
    words: [...used, word],
  };
}

const isValid = (param: Param<unknown>, text: string): boolean =>
  param.target !== undefined || !isRefusal(param.read(text));
