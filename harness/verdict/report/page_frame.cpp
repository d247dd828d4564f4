#include "harness/verdict/report/page_frame.hpp"

#include <fmt/format.h>

#include "harness/verdict/report/escape.hpp"

namespace squall::harness::report {
namespace {

constexpr std::string_view base_style = R"(:root { color-scheme: light dark;
  --page: #ffffff; --panel: #f6f7f9; --text: #1c2126; --dim: #667078; --line: #d5d9dd; --ok: #2f74c0;
  --fail: #a9b0b6; --info: #d98e12; --info-text: #94600a; --bad: #cf2f2f; --good: #24793f; }
@media (prefers-color-scheme: dark) { :root:not(.printing) {
  --page: #14171a; --panel: #1d2126; --text: #e4e7ea; --dim: #929ba4; --line: #363c43; --ok: #5b9fe6;
  --fail: #626a72; --info: #e0a030; --info-text: #e0a030; --bad: #ff6b63; --good: #46b06c; } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--page); color: var(--text); font: 15px/1.5 system-ui, sans-serif; }
main { max-width: 1500px; margin: 0 auto; padding: 20px 24px 60px; }
h1 { font-size: 22px; line-height: 1.35; margin: 0 0 10px; padding: 14px 18px; border-radius: 8px;
  border-left: 8px solid var(--dim); background: var(--panel); overflow-wrap: anywhere; }
h1.valid { border-color: var(--good); } h1.invalid { border-color: var(--bad); }
h1.unknown, h1.void { border-color: var(--info); }
h2 { font-size: 18px; margin: 30px 0 8px; }
)";

}  // namespace

std::string page_begin(std::string_view title, std::string_view style, bool frames) {
    return fmt::format(R"(<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:{}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>{}</title>
<style>
{}{}</style>
</head>
<body>
)",
                       frames ? "; frame-src 'self' file:" : "",
                       escape_markup(title),
                       base_style,
                       style);
}

}  // namespace squall::harness::report
