// `POST /mail` adds a job, and `GET /mail/ID` reports how it went.

import { BadRequestException, NotFoundException } from "@nestjs/common";
import { Body, Controller, Get, Inject, Param, Post } from "@nestjs/common";
import { MAIL_QUEUE, type MailQueue } from "./mail.queue.js";

@Controller("mail")
export class MailController {
  constructor(@Inject(MAIL_QUEUE) private readonly queue: MailQueue) {}

  @Post()
  async add(@Body("to") to: unknown) {
    if (typeof to !== "string") throw new BadRequestException("`to` must be a string");
    const { id } = await this.queue.add({ to });
    return { id };
  }

  @Get(":id")
  async show(@Param("id") id: string) {
    const info = await this.queue.job(id).info();
    if (!info) throw new NotFoundException();
    return { state: info.state, result: info.result };
  }
}
