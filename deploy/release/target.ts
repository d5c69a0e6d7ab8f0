// Works out what is released and where to, from the arguments and from the repository that runs the workflow.
import { parseArgs } from "node:util";
import { readCommit, readVersion } from "../../src/app/version.ts";

export interface Target {
  readonly tag: string;
  readonly version: string;
  readonly commit: string;
  /** The repository's web address. */
  readonly source: string;
  /** Both without a scheme and a tag. */
  readonly image: string;
  readonly chart: string;
  /** What cosign's `--key` takes. Null signs as the workflow, with an entry in Sigstore's public log. */
  readonly key: string | null;
  /** Whether a workflow of `source` runs this. It then gets a release with the files. */
  readonly isOnGitHub: boolean;
  /** Who builds, and which run it is, for the provenance. */
  readonly builder: { readonly id: string; readonly run: string | null };
}

const usage = "Usage: npm run release -- TAG [--source https://HOST/OWNER/NAME] [--registry HOST] [--key FILE]";
const text = { type: "string" } as const;

function refuse(why: string): never {
  throw new Error(`${why}\n${usage}`);
}

export function targetOf(args: readonly string[], env: NodeJS.ProcessEnv): Target {
  const options = { source: text, registry: text, key: text };
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const [version, tag] = [readVersion(), positionals.join(" ")];
  if (tag !== `v${version}`) refuse(`The tag must be v${version}, as package.json says, and not “${tag}”.`);
  const ofWorkflow = env.GITHUB_REPOSITORY ? `${env.GITHUB_SERVER_URL}/${env.GITHUB_REPOSITORY}` : null;
  const source = sourceOf(values.source ?? ofWorkflow ?? refuse("Outside GitHub Actions, give --source."));
  const isOnGitHub = source.href === ofWorkflow;
  if (!isOnGitHub && !values.key) refuse("Outside GitHub Actions, give --key: there is no workflow to sign as.");
  const registry = values.registry ?? (source.host === "github.com" ? "ghcr.io" : refuse("Give --registry."));
  // Without a dot or a port, Docker takes the name for an account on Docker Hub.
  if (!/^[a-z0-9-]+(?:(?:\.[a-z0-9-]+)+(?::\d+)?|:\d+)(?:\/[a-z0-9._-]+)*$/.test(registry))
    refuse(`“${registry}” is not a registry's host, such as registry.example.com.`);
  const image = `${registry}${source.pathname.toLowerCase()}`;
  return {
    tag,
    version,
    commit: readCommit() ?? refuse("The commit is unknown. Run this in a Git checkout."),
    source: source.href,
    image,
    chart: `${image}/charts/countersign`,
    key: values.key || null,
    isOnGitHub,
    builder: isOnGitHub
      ? {
          id: `${env.GITHUB_SERVER_URL}/${env.GITHUB_WORKFLOW_REF}`,
          run: `${source.href}/actions/runs/${env.GITHUB_RUN_ID}/attempts/${env.GITHUB_RUN_ATTEMPT}`,
        }
      : { id: `${source.href}#by-hand`, run: null },
  };
}

/** The address goes into every artifact, so it must hold no credentials. For the same reason it is not repeated. */
function sourceOf(address: string): URL {
  const plain = address.replace(/(?:\.git)?\/?$/, "");
  if (!/^https:\/\/[\w.:-]+(?:\/[\w.-]+)+$/.test(plain))
    refuse("--source must be the repository's web address, without a user or a token.");
  return new URL(plain);
}
