import os, sys, boto3

s3 = boto3.client("s3", region_name="eu-west-1", aws_access_key_id="a", aws_secret_access_key="b")
if sys.argv[1] == "upload":
    s3.put_object(Bucket="files", Key="inbox/invoice", Body=b"49 EUR")
    sys.exit()
for each in s3.list_objects_v2(Bucket="files", Prefix="inbox/").get("Contents", []):
    text = s3.get_object(Bucket="files", Key=each["Key"])["Body"].read()
    if os.environ.get("VARIANT") != "fixed":
        s3.delete_object(Bucket="files", Key=each["Key"])
    s3.put_object(Bucket="files", Key=each["Key"].replace("inbox", "archive"), Body=text)
    if os.environ.get("VARIANT") == "fixed":
        s3.delete_object(Bucket="files", Key=each["Key"])
