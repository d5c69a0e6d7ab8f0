// Builds the text of a commit and its pull request, so that people's text in them triggers nothing on the host or in CI.

import type { RequestId } from "../../../core/ids.ts";
import { at, numberAt } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { RepositorySettings } from "../../../core/ports/git.ts";
import { formatRequester } from "../../../core/records/agent-names.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { activeBreakGlassUse, activeVotes, type Request } from "../../../core/records/request.ts";
import { typedLine } from "../../../core/text/one-line.ts";
import { visible } from "../../../core/text/visible.ts";
import { templateImages } from "../../../kubernetes/history.ts";
import { parseImage } from "../../../kubernetes/locate/image.ts";

export interface CommitText {
  readonly title: string;
  readonly message: string;
  /** For the pull request, in Markdown. */
  readonly body: string;
}

export const requestTrailer = (id: RequestId): string => `Countersign-Request: ${id}`;

/** What the templates' placeholders are filled from. */
export interface Naming {
  readonly id: RequestId;
  readonly verb: string;
  readonly target: Pick<ObjectRef, "cluster" | "namespace" | "name"> | undefined;
  /** The change of the target. */
  readonly change: Pick<PreviewedChange, "before" | "after"> | undefined;
  /** A request of a private incident reveals only its id. */
  readonly isPrivate: boolean;
}

type Templates = Pick<RepositorySettings, "titleTemplate" | "branchTemplate">;

/** Hosts take 255 characters. */
const maxTitleLength = 250;

/** The names keep only letters, digits and hyphens, so they trigger nothing and fit into a branch's name. */
function fillTemplate(template: string, { id, verb, target, isPrivate }: Naming, texts = {}): string {
  const toWord = (name: string | null | undefined) =>
    isPrivate
      ? "private"
      : (name
          ?.match(/[a-z0-9]+/gi)
          ?.join("-")
          .slice(0, 63) ?? "none");
  const [cluster, namespace, workload] = [target?.cluster, target?.namespace, target?.name].map(toWord);
  const values: Readonly<Record<string, string | undefined>> = {
    ...texts,
    id,
    verb: toWord(verb),
    cluster,
    namespace,
    workload,
  };
  return template.replace(/\{(\w+)\}/g, (whole, key: string) => values[key] ?? whole);
}

export const nameBranch = ({ branchTemplate = "countersign/{id}" }: Templates, naming: Naming): string =>
  fillTemplate(branchTemplate, naming);

/** A plan's title ends with how the change reaches Git, which says nothing there. */
const deliveryEnding = /(, by (commit|pull request)| now, and then in Git)$/;

/** `people` are the trailers that name them. */
export function composeCommitText(
  { titleTemplate = "{title}" }: Templates,
  naming: Naming,
  {
    title,
    reason,
    people,
  }: { readonly title: string; readonly reason: string | null; readonly people: readonly string[] },
): CommitText {
  const { id, verb, change, isPrivate } = naming;
  const texts = isPrivate
    ? { title: `Countersign request ${id}`, summary: `request ${id}` }
    : {
        title: neutralize(title.replace(deliveryEnding, ""), 200),
        summary: neutralize(change === undefined ? verb : summarizeCommit(verb, change), 100),
      };
  const filled = fillTemplate(titleTemplate, naming, texts);
  const details = isPrivate ? [] : [...(reason === null ? [] : [`Reason: ${neutralize(reason, 500)}`, ""]), ...people];
  return formatCommitText(filled.slice(0, maxTitleLength).toWellFormed(), [...details, requestTrailer(id)]);
}

export function buildCommitText(templates: Templates, naming: Naming, request: Request): CommitText {
  const { plan, reason, requester } = request;
  const approvers = activeVotes(request).filter(({ choice }) => choice === "approve");
  const breakGlass = activeBreakGlassUse(request);
  const people = [
    `Requested-by: ${neutralize(formatRequester(requester), 100)}`,
    ...approvers.map(({ voter }) => `Approved-by: ${neutralize(voter.name, 100)}`),
    ...(breakGlass === null ? [] : [`Break-glass-by: ${neutralize(breakGlass.by.name, 100)}`]),
    ...(request.undoes === undefined ? [] : [`Automatic-undo-of: ${request.undoes.request}`]),
  ];
  return composeCommitText(templates, naming, { title: plan.title, reason, people });
}

function formatCommitText(title: string, lines: readonly string[]): CommitText {
  return { title, message: [title, "", ...lines, ""].join("\n"), body: ["```", ...lines, "```"].join("\n") };
}

/** The special characters of `[skip ci]`, `***NO_CI***`, mentions, references, HTML and code fences. */
const specialCharacters = /[[\]*@#<>&`]|[!%$~](?=[\w"])/g;
/** The offset from a printable ASCII character to its full-width form, which reads the same but triggers nothing on a host. */
const fullWidthOffset = 0xfee0;
/** These words close an issue that follows as an address, `GH-1` or a Jira key. */
const closingKeywords = /\b(?:clos|fix|resolv|implement|reopen)(?:e|es|ed|s|ing)?\b(?=:?\s*(?:issues?\s+)?\S*\d)/gi;

/**
 * Flattens the text to one line, so that it can't start a quick action or a trailer. Each line of a message begins with
 * the bot's own word.
 */
function neutralize(text: string, maxLength: number): string {
  return visible(typedLine(text, maxLength))
    .replace(specialCharacters, (sign) => String.fromCharCode(sign.charCodeAt(0) + fullWidthOffset))
    .replace(closingKeywords, "“$&”")
    .replace(/(skip-checks|request-checks):/gi, "$1：");
}

const maxTagLength = 40;
/** `sha256:` and twelve digits. */
const shortDigestLength = 19;

/**
 * Describes a commit in a few lower-case words, for a title that must pass a commit lint.
 * For example "set image to v1.5.0", "roll back to v1.4.0" or "scale to 4". Other changes get only their verb.
 */
function summarizeCommit(verb: string, { before, after }: Pick<PreviewedChange, "before" | "after">): string {
  const [old = [], images = []] = [before, after].map((object) => templateImages(at(object, "spec", "template")));
  const [version, other] = new Set(images.filter((image, index) => image !== old[index]).map(formatVersion));
  const isRollback = verb === "rollback" || verb === "undo";
  if (version !== undefined)
    return `${isRollback ? "roll back" : "set image"} to ${version}${other === undefined ? "" : " and more"}`;
  if (isRollback) return "roll back";
  const [was, replicas] = [before, after].map((object) => numberAt(object, 1, "spec", "replicas"));
  return was === replicas ? verb : `scale to ${replicas}`;
}

function formatVersion(image: string): string {
  const { tag, digest } = parseImage(image);
  return tag.slice(0, maxTagLength) || digest.slice(0, shortDigestLength) || "latest";
}
