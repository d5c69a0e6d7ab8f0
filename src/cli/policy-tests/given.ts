// Parses the `given` section of a policy test case into a simulated question, and lists its problems.

import { exactlyOne } from "../../config/checks.ts";
import type { Path, Problem } from "../../config/problem.ts";
import { unknownNameProblem, unlessKnown } from "../../config/suggestion.ts";
import type { Place } from "../../core/policy/policy.ts";
import type { SimulatedIncident, SimulatedPerson, SimulatedRequest } from "../../core/policy/policy-case.ts";
import { type PlaceContext, readPlace } from "./place.ts";
import type { Given, GivenPerson, GivenPlace } from "./schema.ts";
import { readTypedPlace, type Scope, type Typed } from "./typed-place.ts";

/** A parsed command. */
export interface ReadCommand {
  readonly verb: string;
  readonly args: Readonly<Record<string, string>>;
  readonly typedWord?: string;
  readonly reason: string | null;
  readonly dryRun: boolean;
  readonly flags: Scope;
}

export interface GivenContext extends PlaceContext {
  readonly verbs: readonly string[];
  readonly channels: readonly { readonly channel: string; readonly cluster?: string; readonly namespace?: string }[];
  readonly readCommand: (text: string) => ReadCommand | { readonly message: string };
  /** The parameters of a verb that are places, such as a grant's `on`. */
  readonly targetsOf: (verb: string) => readonly { readonly name: string; readonly spec: Typed["spec"] }[];
}

/** The default time: within most people's working hours, and on no holiday. */
const standardNow = Date.parse("2026-11-18T12:00:00Z");

export interface ReadGiven {
  /** The parts that could be read. */
  readonly given: SimulatedRequest;
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

export function readGiven(given: Given, path: Path, context: GivenContext): ReadGiven {
  const read = commandIn(given, path, context);
  const parsedCommand = "message" in read ? emptyCommand : read;
  const people = (["who", "beneficiary"] as const).flatMap((one) => personProblems(given[one], [...path, one]));
  const { places, warnings } = placesIn(given, parsedCommand, { path, context });
  const { beneficiary, waiting } = given;
  const incident = incidentIn(given, { path: [...path, "incident"], context });
  return {
    given: {
      verb: parsedCommand.verb,
      args: parsedCommand.args,
      ...(parsedCommand.typedWord !== undefined && { typedWord: parsedCommand.typedWord }),
      who: toSimulatedPerson(given.who ?? {}),
      ...(given.agent === undefined ? {} : { agent: given.agent }),
      ...(beneficiary === undefined ? {} : { beneficiary: toSimulatedPerson(beneficiary) }),
      places: places.flatMap((place) => ("message" in place ? [] : [place])),
      ...(incident === null || "message" in incident ? {} : { incident }),
      ...(given.ci === undefined ? {} : { ci: given.ci }),
      ...(given.quality === undefined ? {} : { gates: given.quality }),
      ...(given.repository === undefined ? {} : { repository: given.repository }),
      ...(given.healthy === undefined ? {} : { healthyMs: given.healthy }),
      risks: given.risks,
      ...(given.newRisks === undefined ? {} : { newRisks: given.newRisks }),
      dryRun: given.dryRun ?? parsedCommand.dryRun,
      now: given.at ?? standardNow,
      reason: given.reason ?? parsedCommand.reason,
      ...(waiting === undefined ? {} : { waiting }),
    },
    problems: [
      ...("message" in read ? [read] : []),
      ...people,
      ...(given.channel === undefined
        ? []
        : unlessKnown(
            [...path, "channel"],
            "channel with defaults",
            given.channel,
            context.channels.map(({ channel }) => channel),
          )),
      ...(incident !== null && "message" in incident ? [incident] : []),
      ...places.flatMap((place) => ("message" in place ? [place] : [])),
    ],
    warnings,
  };
}

const noScope: Scope = { cluster: null, namespace: null };
const emptyCommand: ReadCommand = { verb: "", args: {}, reason: null, dryRun: false, flags: noScope };

function commandIn(given: Given, path: Path, { verbs, readCommand }: GivenContext): ReadCommand | Problem {
  const { command, verb, args } = given;
  const [wrong] = exactlyOne("A question", ["verb", "command"])({ ...(command && { command }), ...(verb && { verb }) });
  if (wrong !== undefined) return { ...wrong, path };
  if (command !== undefined) {
    const read = readCommand(command);
    return "message" in read
      ? { path: [...path, "command"], message: read.message, actual: command }
      : { ...read, args: { ...read.args, ...args } };
  }
  // Spell it as can-i takes it: set-image.
  const found = verbs.find((one) => one === verb || one.replaceAll(" ", "-") === verb);
  if (found === undefined) return unknownNameProblem([...path, "verb"], "verb", verb ?? "", verbs);
  return { ...emptyCommand, verb: found, args };
}

interface Here {
  readonly path: Path;
  readonly context: GivenContext;
}

interface ReadPlaces {
  readonly places: readonly (Place | Problem)[];
  readonly warnings: readonly Problem[];
}

/** The listed places, or else those that the command names. */
function placesIn(given: Given, command: ReadCommand, { path, context }: Here): ReadPlaces {
  if (given.places !== undefined) {
    const places = given.places.flatMap((place, index) =>
      parsePlaces(typeof place === "string" ? { on: place } : place, { path: [...path, "places", index], context }),
    );
    return { places, warnings: [] };
  }
  const { args, flags } = command;
  const channel = { ...noScope, ...context.channels.find((one) => one.channel === given.channel) };
  const named = context.targetsOf(command.verb).filter(({ name }) => args[name] !== undefined);
  const hasDefault = context.clusters.some(({ isDefault }) => isDefault === true);
  const hasScope =
    (flags.cluster ?? channel.cluster) !== null || (hasDefault && (flags.namespace ?? channel.namespace) !== null);
  const targets = named.length === 0 && hasScope ? [{ name: "", spec: { kinds: [], scope: "place" } } as const] : named;
  const flagsFor = ({ inEnvironment = "" }: Typed["spec"]): Scope => {
    const there = context.clusters.find(({ environment }) => environment === args[inEnvironment]);
    return { ...flags, cluster: flags.cluster ?? there?.name ?? null };
  };
  const read = targets.map(({ name, spec }) => ({
    path: given.command === undefined ? [...path, "args", name] : [...path, "command"],
    ...readTypedPlace(args[name] ?? "", { spec, flags: flagsFor(spec), channel }, context),
  }));
  return {
    places: read.map((one) => ("message" in one ? one : one.place)),
    warnings: read.flatMap((one) => ("warning" in one ? [{ path: one.path, message: one.warning }] : [])),
  };
}

function parsePlaces(written: Exclude<GivenPlace, string>, { path, context }: Here): readonly (Place | Problem)[] {
  const { on, labels = {}, count = 1, ...change } = written;
  const read = readPlace(on, context);
  if ("message" in read) return [{ path, message: read.message, actual: on }];
  const place: Place = { ...read, labels, ...change };
  if (count === 1) return [place];
  return Array.from({ length: count }, (_, index) => ({ ...place, name: `${place.name}-${index + 1}` }));
}

function incidentIn({ incident }: Given, { path, context }: Here): SimulatedIncident | Problem | null {
  if (incident === undefined) return null;
  const { on: typed, setBy, ...rest } = incident;
  const [on] = typed === undefined ? [] : parsePlaces({ on: typed }, { path: [...path, "on"], context });
  if (on !== undefined && "message" in on) return on;
  return (
    personProblems(setBy, [...path, "setBy"])[0] ?? {
      ...rest,
      ...(on && { on }),
      ...(setBy && { setBy: toSimulatedPerson(setBy) }),
    }
  );
}

function personProblems(person: GivenPerson | undefined, path: Path): readonly Problem[] {
  const { signedIn, assurance = "" } = person ?? {};
  const isLinked = assurance.startsWith("linked");
  if (signedIn === undefined || assurance === "" || signedIn === isLinked) return [];
  const message = `A person with the assurance ${assurance} has ${isLinked ? "" : "not "}signed in. Remove signedIn or assurance.`;
  return [{ path: [...path, "signedIn"], message, actual: String(signedIn) }];
}

function toSimulatedPerson({ signedIn, assurance, ...person }: GivenPerson): SimulatedPerson {
  const known = assurance ?? (signedIn === false ? "directory" : undefined);
  return { ...person, ...(known !== undefined && { assurance: known }) };
}
