// Serves `POST /github`, the webhook for GitHub's deployment protection rules.
// A delivery only names a run: the bot reads the rest from GitHub, and never calls a URL from the body.

import { plainResponse, type Route } from "../../core/http/route.ts";
import { digestOfText } from "../../core/json/digest.ts";
import { textAt } from "../../core/json/json.ts";
import { readJson } from "../../core/json/read-json.ts";
import type { NamedGate } from "../../core/ports/pipelines.ts";
import type { Delivery } from "./job.ts";

export interface GithubWebhook {
  gates(): readonly NamedGate[];
  /** The delivery is durably stored when this resolves. */
  take(delivery: Delivery): Promise<void>;
}

const signatureHeader = "x-hub-signature-256";
const unsignedResponse = () => plainResponse(401, "the signature is missing or wrong\n");

export function githubRoute({ gates, take }: GithubWebhook): Route {
  return {
    method: "POST",
    path: "/github",
    maxBodyBytes: 1024 * 1024,
    refuses(headers) {
      if (gates().every(({ isSigned }) => isSigned === null))
        return plainResponse(404, "the webhook is off: see webhookSecretEnv of github-actions in the configuration\n");
      return headers.has(signatureHeader) ? null : unsignedResponse();
    },
    async answer({ headers, body }) {
      const signed = gates().filter(({ isSigned }) => isSigned?.(body, headers.get(signatureHeader) ?? ""));
      if (signed.length === 0) return unsignedResponse();
      if (headers.get("x-github-event") !== "deployment_protection_rule") return plainResponse(200, "ignored\n");
      const read = readJson(body);
      if (read.kind === "over-limit") return plainResponse(400, `the body ${read.problem}\n`);
      // The event has the run's id nowhere else.
      const callback = read.kind === "json" ? textAt(read.value, "deployment_callback_url") : "";
      const [, repositoryName, run] =
        /\/repos\/([^/]+\/[^/]+)\/actions\/runs\/(\d{1,15})\/deployment_protection_rule$/.exec(callback) ?? [];
      if (repositoryName === undefined)
        return plainResponse(400, "the body is not JSON with a deployment_callback_url\n");
      for (const { instance, repositories } of signed) {
        const repository = repositories.find((candidate) => candidate.toLowerCase() === repositoryName.toLowerCase());
        if (repository !== undefined)
          await take({ instance, repository, run: Number(run), digest: digestOfText(body) });
      }
      return plainResponse(202, "accepted\n");
    },
  };
}
