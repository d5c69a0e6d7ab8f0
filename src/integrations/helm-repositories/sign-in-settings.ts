// Defines the keys with which an entry of `helm-repositories` names the bot's cloud sign-in, and the hosts that may get it.

import { auth } from "../../core/config/auth.ts";
import * as s from "../../core/config/settings.ts";
import { at, type Json, textAt } from "../../core/json/json.ts";

export const signInKeys = {
  signIn: s.choice(["aws", "google", "azure"])(
    "Sign in to ECR, Artifact Registry or Azure Container Registry with the bot's identity in that cloud.",
  ),
  roleArn: auth.properties.aws.properties.roleArn,
};

/** The cloud itself runs every host of these forms. A customer chooses only the first label. */
const registries = [
  {
    cloud: "aws",
    example: "111122223333.dkr.ecr.eu-west-1.amazonaws.com",
    host: /^\d{12}\.dkr(\.ecr(-fips)?\.[a-z]+(-[a-z]+)+-\d+\.amazonaws\.(com|com\.cn|eu)|-ecr(-fips)?\.[a-z]+(-[a-z]+)+-\d+\.on\.aws)$/,
  },
  { cloud: "google", example: "europe-docker.pkg.dev", host: /^([a-z\d-]+-docker\.pkg\.dev|([a-z]+\.)?gcr\.io)$/ },
  { cloud: "azure", example: "acme.azurecr.io", host: /^[a-z\d-]+(\.[a-z\d]+\.geo)?\.azurecr\.(io|cn|us)$/ },
];

export const registryHost = (url: string): string => /^oci:\/\/([^/]*)/.exec(url)?.[1]?.toLowerCase() ?? "";

export function checkSignIn(entry: Json): readonly s.Problem[] {
  const signIn = textAt(entry, "signIn");
  if (signIn !== "aws" && at(entry, "roleArn") !== undefined)
    return [{ path: ["roleArn"], message: "A role is for “signIn: aws”. Write that, or leave the role out." }];
  const registry = registries.find(({ cloud }) => cloud === signIn);
  if (registry === undefined) return [];
  const message = `“signIn: ${signIn}” is only for a registry of that cloud, such as oci://${registry.example}/charts. Give another host “tokenEnv” or “auth”.`;
  return [
    ...(registry.host.test(registryHost(textAt(entry, "url"))) ? [] : [{ path: ["url"], message }]),
    ...["tokenEnv", "auth"]
      .filter((key) => at(entry, key) !== undefined)
      .map((key) => ({ path: [key], message: `“signIn” and “${key}” both give a credential. Keep one.` })),
  ];
}
