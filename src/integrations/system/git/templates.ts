// The configuration schema of the templates for a pull request's title and branch.

import * as s from "../../../core/config/settings.ts";
import type { Json } from "../../../core/json/json.ts";

const placeholder = /\{(?:id|verb|cluster|namespace|workload)\}/g;
const placeholders = "{id}, {verb}, {cluster}, {namespace} and {workload}";

const template = (example: string, findProblem: (text: string) => string | null) =>
  s.kind<string>({
    type: "string",
    minLength: 1,
    maxLength: 100,
    examples: [example],
    check(written: Json) {
      const message = findProblem(String(written));
      return message === null ? [] : [{ path: [], message, actual: String(written) }];
    },
  });

export const titleTemplate = template("chore({workload}): {summary}", (text) => {
  if (/[{}]/.test(text.replaceAll(placeholder, "").replaceAll(/\{(title|summary)\}/g, "")))
    return `The placeholders are {title}, {summary}, ${placeholders}.`;
  if (/\p{Cc}/u.test(text) || text.trim() !== text) return "A title is one line, without spaces at its ends.";
  return /^[[(]?(draft|wip)[\]):]/i.test(text) ? "This title makes a draft, which the bot can't merge." : null;
})(`The title of a commit and its pull request, with {title}, {summary}, ${placeholders}. By default {title}.`);

export const branchTemplate = template("deploy/{workload}-{id}", (text) => {
  const name = text.replaceAll(placeholder, "x");
  if (/[{}]/.test(name)) return `The placeholders are ${placeholders}.`;
  if (!text.includes("{id}")) return "It must contain {id}, so that each request has a branch of its own.";
  const isValid = name.split("/").every((part) => /^\w[\w.-]*$/.test(part) && !/\.\.|\.(lock)?$/.test(part));
  return isValid && !name.startsWith("refs/")
    ? null
    : "This is not a branch's name. Use letters, digits, “-”, “_” and “.”, with “/” between the parts.";
})(`The branch of a pull request, with ${placeholders}. By default countersign/{id}.`);
