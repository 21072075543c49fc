package webhook

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/webhook/render"
)

// All chats get their plain kind of message, without the fields that mention people.

var slackEntities = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

func fillSlack(r *request, m render.Message, _ []string, _ time.Time) {
	r.setJSON(object{"text": slackEntities.Replace(m.Body), "mrkdwn": false, "unfurl_links": false, "unfurl_media": false})
}

// judgeLoosely serves the chats that have many implementations, each with its own body for a success: only a reported error counts.
func judgeLoosely(body []byte) *Failure {
	var fields map[string]any
	_ = json.Unmarshal(body, &fields) // any other body has no fields
	text, _ := fields["error"].(string)
	details, _ := fields["error"].(map[string]any)
	if fields["ok"] == false || fields["success"] == false || text != "" || len(details) > 0 {
		return &Failure{Problem: "the receiver's response reports an error", MayBeContent: true}
	}
	for _, field := range []string{"errcode", "code"} { // as DingTalk, WeCom and Feishu respond to a format that is not theirs
		if code, _ := fields[field].(float64); code != 0 && int(code)/100 != 2 {
			return &Failure{Problem: fmt.Sprintf("the receiver responded with error %d: check the URL and the format", int(code))}
		}
	}
	return nil
}

// fillTeams makes an Adaptive Card for a workflow. Unlike a TextBlock, a RichTextBlock is not read as Markdown.
func fillTeams(r *request, m render.Message, _ []string, _ time.Time) {
	var blocks []object
	for line := range strings.SplitSeq(m.Body, "\n") {
		run := object{"type": "TextRun", "text": separateBraces(line)}
		if render.IsLink(line) {
			run["selectAction"], run["color"] = object{"type": "Action.OpenUrl", "url": line}, "accent"
		}
		blocks = append(blocks, object{"type": "RichTextBlock", "inlines": []object{run}})
	}
	card := object{"type": "AdaptiveCard", "version": "1.2", "body": blocks}
	r.setJSON(object{"type": "message", "attachments": []object{{"contentType": "application/vnd.microsoft.card.adaptive", "content": card}}})
}

// separateBraces leaves no {{, which would begin a function. One pass leaves a pair in {{{, since matches do not overlap.
func separateBraces(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "{{", "{ {"), "{{", "{ {")
}

// fillDingTalk signs the time and the secret with the secret, in the query.
func fillDingTalk(r *request, m render.Message, secrets []string, now time.Time) {
	if len(secrets) > 0 {
		query, timestamp := r.url.Query(), strconv.FormatInt(now.UnixMilli(), 10)
		query.Set("timestamp", timestamp)
		query.Set("sign", hmacBase64(secrets[0], timestamp+"\n"+secrets[0]))
		r.url.RawQuery = query.Encode()
	}
	r.setJSON(object{"msgtype": "text", "text": object{"content": m.Body}})
}

// fillFeishu signs nothing with the time and the secret as the key, in the body.
func fillFeishu(r *request, m render.Message, secrets []string, now time.Time) {
	body := object{"msg_type": "text", "content": object{"text": m.Body}}
	if len(secrets) > 0 {
		timestamp := strconv.FormatInt(now.Unix(), 10)
		body["timestamp"], body["sign"] = timestamp, hmacBase64(timestamp+"\n"+secrets[0], "")
	}
	r.setJSON(body)
}

func fillWeCom(r *request, m render.Message, _ []string, _ time.Time) {
	r.setJSON(object{"msgtype": "text", "text": object{"content": m.Body}})
}

// codes are the errors of a chat that reports them with the status 200, as a number in the first of some fields that is there.
type codes struct {
	chat   string
	fields []string
	known  map[int]Failure
}

const tooFast = "too many messages"

var (
	dingTalkCodes = codes{"DingTalk", []string{"errcode"}, map[int]Failure{
		130101: {Problem: tooFast, Wait: 10 * time.Minute},
		410100: {Problem: tooFast, Wait: 10 * time.Minute},
		660026: {Problem: tooFast, Wait: 10 * time.Minute},
		310000: {Problem: "the signature, the keyword or the node's address is not accepted"},
	}}
	feishuCodes = codes{"Feishu", []string{"code", "StatusCode"}, map[int]Failure{
		11232: {Problem: tooFast, Wait: time.Minute},
		19021: {Problem: "the secret or the node's clock is wrong"},
		19022: {Problem: "the node's address is not allowed"},
		19024: {Problem: "the keyword is missing: make it rollcall"},
	}}
	weComCodes = codes{"WeCom", []string{"errcode"}, map[int]Failure{
		45009: {Problem: tooFast, Wait: time.Minute},
		93000: {Problem: "the URL is not valid"},
	}}
)

func (c codes) judge(body []byte) *Failure {
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &fields) != nil {
		return notThatChat(c.chat)
	}
	var text string
	for _, field := range c.fields {
		text = cmp.Or(text, string(fields[field]))
	}
	code, err := strconv.Atoi(text)
	if err != nil {
		return notThatChat(c.chat)
	}
	if code == 0 {
		return nil
	}
	problem := fmt.Sprintf("%s responded with error %d", c.chat, code)
	if f, known := c.known[code]; known {
		return &Failure{Problem: problem + ": " + f.Problem, Wait: f.Wait}
	}
	return &Failure{Problem: problem, MayBeContent: true}
}

// notThatChat pauses for long, since the receiver may have shown the message, and would show each repeat.
func notThatChat(chat string) *Failure {
	return &Failure{Problem: "the response is not one of " + chat + ": check the URL and the format", Wait: 10 * time.Minute}
}
