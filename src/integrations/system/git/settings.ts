// The configuration schema of a Git host's repositories.

import * as s from "../../../core/config/settings.ts";
import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { RepositorySettings } from "../../../core/ports/git.ts";
import { cloneUrls, githubWeb, isSameUrl } from "./clone-url.ts";
import { patternSetting, place } from "./place-settings.ts";
import { branchTemplate, titleTemplate } from "./templates.ts";

/** A single text stands for a list of one, as with `clusters`. */
const textOrList = <const More extends s.Schema = object>(description: string, items: s.Setting<string>, more?: More) =>
  s.oneOrMany<string>({
    items,
    minItems: 0,
    maxLength: 500,
    ...(items.pattern && { pattern: items.pattern }),
    ...(items.examples && { examples: items.examples }),
  })<More>(description, more);

const repository = s.object("One repository.", ["name"], {
  name: patternSetting("^[\\w-][\\w.-]*(/\\.*[\\w-][\\w.-]*)+$", "acme/deploy")("OWNER/NAME, or GitLab's full path."),
  delivery: s.choice(["commit", "pullRequest"])("A commit to the branch, or a pull request that the bot merges.", {
    default: "pullRequest",
  }),
  branches: textOrList(
    "The branches that the bot may change. By default those that the apps follow.",
    s.text("A branch."),
    {
      default: [],
    },
  ),
  mergeWithin: s.duration("How long a pull request may wait for checks and reviews.", { default: "1h" }),
  checksStartWithin: s.duration("How long a new pull request waits for its checks to show up.", { default: "30s" }),
  ignoreChecks: textOrList(
    "Checks that the bot does not wait for, unless the branch requires them.",
    s.text("A check's name. `*` matches any text.", { examples: ["title-lint"] }),
  ),
  mergeQueue: s.flag("Lets the bot use GitHub's merge queue or GitLab's merge train. By default it does not."),
  rebase: s.flag("Lets GitLab rebase the bot's own branch when it is behind. By default the request then fails."),
  titleTemplate,
  branchTemplate,
  urls: textOrList(
    "Further addresses by which apps name it, such as one inside the cluster.",
    patternSetting(
      "^([a-z+]+://[^/ ]+/|[^/: ]+:)[^ ]+$",
      "http://gitea.git.svc:3000/acme/deploy.git",
    )("A clone address."),
    { default: [] },
  ),
  allowedRemotes: textOrList(
    "Beginnings of the addresses from which a render may load Kustomize bases, patches and values files.",
    s.text("The beginning of an address.", { examples: ["https://github.com/acme/"] }),
    { default: [] },
  ),
  places: s.list("Where values are written, if the bot can't tell.", place, { default: [] }),
});

export interface HostedSettings extends RepositorySettings {
  readonly ignoreChecks?: readonly string[];
  readonly rebase?: boolean;
  readonly urls: readonly string[];
}

export interface HostSettings {
  readonly repositories: readonly HostedSettings[];
}

export const repositories = s.list(
  "The only repositories that the bot reads and commits to.",
  s.readAs(
    repository,
    (read): HostedSettings => ({
      ...read,
    }),
  ),
  { minItems: 1, maxItems: 100 },
);

export const hostSettings = s.object("Its own settings.", ["repositories"], { repositories });

/** Checks a host's whole section. With two entries, their order would decide how an app's repository is changed. */
export function duplicateRepositories(servers: Json, section: string): readonly s.Problem[] {
  const all = listAt(servers).flatMap((server, index) =>
    listAt(server, "repositories").map((entry, place) => {
      const [url, name] = [textAt(server, "url"), textAt(entry, "name")];
      const defaultUrls = cloneUrls(section.startsWith("github") ? githubWeb(url) : url, name);
      const extraUrls = [at(entry, "urls") ?? []].flat().map((address) => textAt(address));

      return { path: [index, "repositories", place], name, urls: [...defaultUrls, ...extraUrls] };
    }),
  );
  return all.flatMap(({ path, name, urls }, index) => {
    const isSame = (other: string) => urls.some((url) => url === other || isSameUrl(url, other));
    const first = all.slice(0, index).find((entry) => entry.urls.some(isSame));
    const message = `The repository ${name} has the same address as ${first?.name} above. List each repository once.`;
    return first === undefined ? [] : [{ path, message, actual: name }];
  });
}
