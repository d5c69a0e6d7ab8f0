// Compares a GraphQL call, and a fake's answer to it, with GitHub's published schema.
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { mkdtemp, rename, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { isDeepStrictEqual, promisify } from "node:util";
import { at, type Json, textAt } from "../../../src/core/json/json.ts";
import { cacheRoot } from "../../cluster/build.ts";
import type { Exchange } from "./openapi.ts";

const versions = { schema: "15.26.1", graphql: "16.11.0" };

export async function loadGraphqlSchema(): Promise<(exchange: Exchange) => Promise<readonly string[]>> {
  const folder = join(cacheRoot(process.env), `github-graphql-${versions.schema}-${versions.graphql}`);
  if (!existsSync(folder)) {
    const prefix = await mkdtemp(`${folder}-`);
    const packages = [`@octokit/graphql-schema@${versions.schema}`, `graphql@${versions.graphql}`];
    try {
      await promisify(execFile)("npm", ["install", "--ignore-scripts", "--no-audit", "--prefix", prefix, ...packages]);
      await rename(prefix, folder);
    } finally {
      await rm(prefix, { recursive: true, force: true });
    }
  }
  const { buildClientSchema, graphql } = createRequire(import.meta.url)(join(folder, "node_modules/graphql"));
  const published = readFileSync(join(folder, "node_modules/@octokit/graphql-schema/schema.json"), "utf8");
  const schema = buildClientSchema(JSON.parse(published), { assumeValid: true });
  // Executing the call on the fake's data checks the query, its variables and the types of the answer.
  return async ([call, answer]) => {
    const [body, data] = [call.body as Json, at(answer.body as Json, "data")];
    const result = await graphql({
      schema,
      source: textAt(body, "query"),
      variableValues: at(body, "variables"),
      rootValue: data,
      fieldResolver: (parent: Json, _: unknown, __: unknown, { path }: { path: { key: string } }) =>
        at(parent, path.key),
      typeResolver: () => "RemovedFromMergeQueueEvent",
    });
    if (result.errors !== undefined) return result.errors.map(String);
    return isDeepStrictEqual(JSON.parse(JSON.stringify(result.data)), data)
      ? []
      : [`${JSON.stringify(data)} has other fields`];
  };
}
