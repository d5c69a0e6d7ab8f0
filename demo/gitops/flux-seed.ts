// The repository that the demo's Flux fetches.
import type { JsonObject } from "../../src/core/json/json.ts";
import { fluxRepositoryUrl, repository } from "./seed.ts";

export interface Revision {
  /** As a source's artifact names it. */
  readonly revision: string;
  /** By path. */
  readonly deployments: Readonly<Record<string, JsonObject>>;
}

/** By address, oldest revision first. */
export type Remotes = Readonly<Record<string, readonly Revision[]>>;

const path = "apps/newsletter";

export const remotes: Remotes = {
  [fluxRepositoryUrl]: repository[path].map(({ revision, deployment }) => ({
    revision: `main@sha1:${revision}`,
    deployments: { [path]: deployment },
  })),
};
