// Lists the platforms that the operator kit has an adapter for.
import type { Adapter } from "../adapter.ts";
import { azureDataFactory } from "./azure-data-factory/index.ts";
import { databricks } from "./databricks/index.ts";
import { hightouch } from "./hightouch/index.ts";
import { snowflake } from "./snowflake/index.ts";

export const adapters: readonly Adapter[] = [azureDataFactory, databricks, snowflake, hightouch];
