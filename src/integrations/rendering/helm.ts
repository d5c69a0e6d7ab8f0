// Runs `helm template`, which contacts no cluster and no name server.
import { listFiles } from "../kubernetes/helm/archive.ts";
import { isSafeSchema } from "../kubernetes/helm/chart.ts";
import { splitDocuments } from "./objects.ts";
import { addCopy, type Copies } from "./program.ts";
import { cannotRender } from "./refused.ts";
import type { Work } from "./work.ts";

export interface Release {
  readonly name: string;
  readonly namespace: string;
  /** The chart's files, from `copyChart`. */
  readonly copies: Copies;
  /** The contents of values files. A later one wins. */
  readonly values: readonly (string | Buffer)[];
  readonly kubeVersion: string;
  readonly apiVersions: readonly string[];
  readonly flags: readonly string[];
}

/** Returns the YAML text of each rendered object. */
export async function helmTemplate(work: Work, release: Release): Promise<readonly string[]> {
  const { name, namespace, copies, values, kubeVersion, apiVersions, flags } = release;
  if (!/^[a-z\d][a-z\d.-]*$/.test(name)) throw cannotRender(`“${name}” is not a valid name of a release`);
  for (const [index, text] of values.entries()) addCopy(copies, `values/${index}.yaml`, text);
  const args = [
    ...["template", name, "./chart", `--namespace=${namespace || "default"}`],
    ...(kubeVersion === "" ? [] : [`--kube-version=${kubeVersion}`]),
    ...apiVersions.map((version) => `--api-versions=${version}`),
    ...values.map((_, index) => `--values=values/${index}.yaml`),
    // Helm would load what a schema refers to, from the bot's disk or network. A schema changes no object.
    ...((await areSchemasSafe(work, copies)) ? [] : ["--skip-schema-validation"]),
    ...flags,
  ];
  if (args.some((arg) => arg.includes("\0") || arg.length > 100_000))
    throw cannotRender("a parameter is too long, or no text");
  return splitDocuments(await work.run("helm", args, copies));
}

async function areSchemasSafe(work: Work, copies: Copies): Promise<boolean> {
  for (const [path, content] of copies) {
    const data = typeof content === "string" ? Buffer.from(content) : content;
    const files = /\/charts\/[^/]+\.tgz$/.test(path) ? await listFiles(data) : [{ name: path, data }];
    if (files === null) throw cannotRender(`${path} is no archive of plain files, or is too large`);
    for (const schema of files.filter(({ name }) => name.endsWith("/values.schema.json"))) {
      await work.step();
      if (!isSafeSchema(schema.data.toString())) return false;
    }
  }
  return true;
}
