// Loads the files of the `runbooksFrom` directory as further `runbooks`. Errors name their own file and line.
import { at, isJsonObject, type Json, mapAt, textAt } from "../core/json/json.ts";
import { type ConfigDocument, parseConfigText } from "./document.ts";
import { type ConfigErrors, errorsAt, type Problem } from "./problem.ts";
import { configSchema } from "./schema.ts";
import { findSlips, type YamlSlip } from "./yaml-mistakes.ts";

export interface RunbookFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** Returns the files of a directory, always in the same order, or a sentence that says why they can't be read. */
export type RunbookFiles = (directory: string) => readonly RunbookFile[] | string;

/** A configuration before it is checked. */
export interface RawConfig {
  readonly value: Json;
  readonly slips: readonly YamlSlip[];
  /** Gives problems their file and line. */
  readonly errors: (problems: readonly Problem[]) => ConfigErrors;
}

export function withRunbookFiles(main: RawConfig, readFiles: RunbookFiles | undefined): RawConfig | ConfigErrors {
  const directory = textAt(main.value, "runbooksFrom");
  const inlineRunbooks = at(main.value, "runbooks") ?? [];
  if (directory === "" || !Array.isArray(inlineRunbooks)) return main;
  const files = readFiles?.(directory) ?? "Only a configuration that is read from a file can name a directory.";
  if (typeof files === "string") return main.errors([{ path: ["runbooksFrom"], message: files, actual: directory }]);
  if (files.length === 0) return main;
  const documents = files.map(({ name, bytes }) => ({ name, ...parseConfigText(bytes) }));
  const unreadable = joinErrors(
    documents.map((document) => errorsAt(document.lineOf, document.name, documentProblems(document))),
  );
  if (unreadable.errors.length > 0) return unreadable;
  const findDocument = ({ path: [section, index] }: Problem) =>
    section === "runbooks" && typeof index === "number" ? documents[index - inlineRunbooks.length] : undefined;
  const relativeToFile = (problem: Problem): Problem => ({ ...problem, path: problem.path.slice(2) });
  return {
    value: { ...mapAt(main.value), runbooks: [...inlineRunbooks, ...documents.map(({ value }) => value)] },
    slips: [
      ...main.slips,
      ...documents.flatMap(({ source }, index) =>
        findSlips(source, configSchema, ["runbooks", inlineRunbooks.length + index]),
      ),
    ],
    errors: (problems) => {
      const byDocument = Map.groupBy(problems, findDocument);
      const fileErrors = documents.map((document) =>
        errorsAt(document.lineOf, document.name, (byDocument.get(document) ?? []).map(relativeToFile)),
      );
      return joinErrors([main.errors(byDocument.get(undefined) ?? []), ...fileErrors]);
    },
  };
}

function documentProblems({ value, problems }: ConfigDocument): readonly Problem[] {
  if (problems.length > 0 || (isJsonObject(value) && value.apiVersion === undefined)) return problems;
  const message = "Each YAML file here must hold one runbook: a map with name, title, version, account and steps.";
  return [{ path: [], message }];
}

function joinErrors(all: readonly ConfigErrors[]): ConfigErrors {
  return { kind: "config-errors", errors: all.flatMap(({ errors }) => errors) };
}
