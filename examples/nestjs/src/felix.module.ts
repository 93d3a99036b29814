// One Felix client for the whole application. It closes in the last phase of a shutdown, when
// workers have stopped and requests have been answered.

import { connect, type FelixClient } from "@felix/client";
import { Inject, Module, type OnApplicationShutdown } from "@nestjs/common";

export const FELIX = Symbol("FelixClient");

@Module({
  providers: [{ provide: FELIX, useFactory: () => connect() }],
  exports: [FELIX],
})
export class FelixModule implements OnApplicationShutdown {
  constructor(@Inject(FELIX) private readonly client: FelixClient) {}

  async onApplicationShutdown(): Promise<void> {
    await this.client.close();
  }
}
