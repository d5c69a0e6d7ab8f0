// The operator for pipeline runs of Azure Data Factory. Source: its REST API, version 2018-06-01.
import { textAt } from "../../../core/json/json.ts";
import { clientCredentials } from "../common/client-credentials.ts";
import { defineAdapter } from "../common/define.ts";
import { createCaller } from "../common/platform.ts";
import { type ReadVariable, readNetwork, readOrigin, requiredVariable } from "../common/variables.ts";
import { type Azure, createFactory, guid, runPath, title } from "./factory.ts";
import { specSchema } from "./spec.ts";
import { start } from "./start.ts";
import { readStatus } from "./status.ts";

export const azureDataFactory = defineAdapter({
  name: "azure-data-factory",
  title,
  type: "pipeline-run",
  specSchema,
  variables: {
    AZURE_TENANT_ID: "The id or domain of the Entra ID tenant.",
    AZURE_CLIENT_ID: "The application id of the service principal.",
    AZURE_CLIENT_SECRET: "The value of its client secret.",
    AZURE_SUBSCRIPTION_ID: "The subscription that holds the factories.",
    AZURE_AUTHORITY_HOST: "Optional, for a national cloud. Default: https://login.microsoftonline.com",
    AZURE_RESOURCE_MANAGER_URL: "Optional, for a national cloud. Default: https://management.azure.com",
    AZURE_DATA_FACTORY_STUDIO_URL: "Optional, for links in a national cloud. Default: https://adf.azure.com",
  },
  runs(env, now) {
    const azure = createAzure(env, now);
    return {
      start: (spec, call) => start(createFactory(azure, spec, call), spec, call),
      look: (handle, call) => readStatus(createFactory(azure, handle, call), handle),
      cancel: (handle, call) =>
        createFactory(azure, handle, call).ask({
          method: "POST",
          path: `${runPath(textAt(handle, "runId"))}/cancel`,
          // Without this, the pipelines that this one started keep running.
          query: { isRecursive: "true" },
        }),
    };
  },
});

function createAzure(env: ReadVariable, now: () => number): Azure {
  const tenant = requiredVariable(env, "AZURE_TENANT_ID", "the id or domain of the tenant", /^[a-z0-9][a-z0-9.-]*$/i);
  const id = requiredVariable(env, "AZURE_CLIENT_ID", "the application id of the service principal");
  const secret = requiredVariable(env, "AZURE_CLIENT_SECRET", "the value of its client secret");
  const subscription = requiredVariable(env, "AZURE_SUBSCRIPTION_ID", "the id of the subscription, a GUID", guid);
  const base = readOrigin(env, "AZURE_RESOURCE_MANAGER_URL", "https://management.azure.com");
  const url = `${readOrigin(env, "AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com")}/${tenant}/oauth2/v2.0/token`;
  const network = readNetwork(env);
  const client = { ...network, title: "Entra ID", url, id, secret, scope: `${base}/.default`, sentIn: "form" } as const;
  return {
    ask: createCaller({ ...network, title, base, signIn: clientCredentials(client, now) }),
    studio: readOrigin(env, "AZURE_DATA_FACTORY_STUDIO_URL", "https://adf.azure.com"),
    subscription,
    now,
  };
}
